// What clients may have lost with a master.
import type { Certificate } from '../api_types.ts';
import { count, dayAndClock, duration, nameOf } from '../text.ts';
import type { Level } from '../topology/instance_state.ts';
import { Tag } from './page_parts.tsx';
import { Table } from './table.tsx';

const unknown = { level: 'warning', text: 'It is not known whether transactions were lost.' } as const;
const verdicts: Partial<Record<string, { level: Level; text: string }>> = {
  LOSSLESS: { level: 'ok', text: 'No acknowledged transaction was lost.' },
  BOUNDED: { level: 'warning', text: '' },
};

export function LossVerdict({ certificate }: { certificate: Certificate | undefined }) {
  if (!certificate) return null;
  const { Verdict: verdict, ProvisionalUntil: until } = certificate;
  return <Tag level={until ? 'warning' : (verdicts[verdict] ?? unknown).level}>{verdict}{until && ', provisional'}</Tag>;
}

function Replicas({ certificate }: { certificate: Certificate }) {
  return (
    <Table
      rows={certificate.Replicas}
      keyOf={(replica) => nameOf(replica.Key)}
      columns={{
        Replica: (replica) => <span class="host">{nameOf(replica.Key)}</span>,
        'Receiver stopped': (replica) => (replica.IsFrozen ? 'yes' : 'no'),
        'Semi-sync': (replica) => (replica.Acknowledged ? 'yes' : 'no'),
        'Had received': (replica) => <span class="host">{replica.Received || (replica.IsFrozen ? 'nothing' : 'unknown')}</span>,
      }}
    />
  );
}

// The usual values for "never" are 2^32 - 1 milliseconds and above.
const limitOf = (milliseconds: number): string => (milliseconds >= 2 ** 32 - 1 ? 'without a timeout' : `for at most ${duration(milliseconds)}`);

export function CertificateView({ certificate }: { certificate: Certificate }) {
  const { Verdict: verdict, Rule: rule } = certificate;
  const { text } = verdicts[verdict] ?? unknown;
  const survived = verdict !== 'LOSSLESS' && certificate.SurvivedBefore
    ? `Everything that was committed before ${dayAndClock(certificate.SurvivedBefore)} survived; what was committed later may be lost.`
    : '';
  return (
    <section class="panel certificate">
      <header>
        <h2>What was lost</h2>
        <LossVerdict certificate={certificate} />
      </header>
      <p>
        {survived || text} Reason: {certificate.Reason}.
      </p>
      {certificate.ProvisionalUntil && <p>Provisional: the old master must be fenced before {dayAndClock(certificate.ProvisionalUntil)}.</p>}
      {certificate.Missing && (
        <p>
          Not on the new master: <span class="host">{certificate.Missing}</span>
        </p>
      )}
      <p class="quiet">
        {rule.SemiSync
          ? `The master waited for ${count(rule.WaitForReplicaCount, 'acknowledgement')} (${rule.WaitPoint}) ${limitOf(rule.TimeoutMilliseconds)}.`
          : 'The master waited for no acknowledgements.'}
      </p>
      <Replicas certificate={certificate} />
    </section>
  );
}
