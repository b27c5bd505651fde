// Whether a cluster could fail over now.
import type { Health } from '../health.ts';
import { count, nameOf } from '../text.ts';
import { Facts, Host, Tag } from './page_parts.tsx';
import { Remedy } from './problem_list.tsx';

export const failoverOf = ({ readiness }: Health): string => (readiness && readiness.Health?.CanFailOver !== 'unknown' ? (!readiness.IsReady ? 'not ready' : readiness.Health?.CanFailOver === 'no' ? 'not for a lost host' : 'ready') : 'unknown');
export const durabilityOf = ({ durability }: Health): string => (durability === 'degraded' ? 'semi-sync, degraded' : durability);

export function worstLagOf({ readiness }: Health): string {
  const lag = readiness?.Health?.MaxLagSeconds;
  return typeof lag === 'number' ? `${lag} s` : 'unknown';
}

export function Successor({ health: { readiness } }: { health: Health }) {
  return readiness?.SuccessorKey ? <Host of={readiness.SuccessorKey} /> : <>{readiness ? 'none' : 'unknown'}</>;
}

export function TakesWrites({ health }: { health: Health }) {
  const answer = health.readiness?.Health?.TakesWrites ?? 'unknown';
  return <Tag level={answer === 'yes' ? 'ok' : answer === 'no' ? 'critical' : 'muted'}>{answer}</Tag>;
}

const behind = (seconds: number | null): string => (seconds === null ? '' : `, ${seconds} s behind`);

function otherSiteOf({ readiness }: Health): string {
  const site = readiness?.Health?.OtherSite;
  if (!site) return '';
  return `${site.Alias}, ${!site.Answers ? 'does not answer' : site.TakesWrites ? 'takes writes' : site.IsStandby ? 'standby' : 'takes no writes'}`;
}

// The source of the cluster, and the servers outside it that replicate from it.
function boundaryOf({ readiness }: Health): [string, string][] {
  const source = readiness?.Health?.Source;
  const guests = readiness?.Health?.Guests ?? [];
  const list = (isStandby: boolean): string =>
    guests.filter((each) => each.IsStandby === isStandby).map((each) => nameOf(each.Key) + behind(each.LagSeconds)).join('; ');
  const facts: [string, string][] = [
    [source?.IsStandby ? 'Standby of' : 'Fed by', source ? nameOf(source.Key) + behind(source.LagSeconds) : ''],
    ['Standby', list(true)],
    ['Guests', list(false)],
  ];
  return facts.filter(([, value]) => value !== '');
}

export function ReadinessFacts({ health }: { health: Health }) {
  const verdict = health.readiness?.Health;
  const endpoints = verdict?.EndpointsLeadToMaster ?? 'not-applicable';
  return (
    <div class="readiness">
      <Facts
        facts={[
          ['Takes writes', <TakesWrites health={health} />],
          ['Failover', failoverOf(health)],
          ['Can switch over', verdict?.CanSwitchOver ?? 'unknown'],
          verdict ? ['Could lose', verdict.CouldLose] : ['Durability', durabilityOf(health)],
          ['Endpoints correct', endpoints === 'not-applicable' ? '' : endpoints],
          ['Worst lag', worstLagOf(health)],
          ['Other site', otherSiteOf(health)],
          ...boundaryOf(health),
          ['Successor', <Successor health={health} />],
        ]}
      />
    </div>
  );
}

// What does not prevent a failover, but would make it worse.
export function Weaknesses({ health }: { health: Health }) {
  const points = health.readiness?.Points.filter((point) => point.Severity !== 'prevents') ?? [];
  if (points.length === 0) return null;
  return (
    <details class="panel">
      <summary>{count(points.length, 'way')} to make a failover safer</summary>
      <ul class="problems">
        {points.map((point) => (
          <li key={`${point.Kind} ${nameOf(point.Key)}`}>
            <Tag level={point.Severity === 'note' ? 'muted' : 'notice'}>{point.Severity}</Tag>
            {point.Key && <Host of={point.Key} />}
            {point.Problem}
            <Remedy point={point} />
          </li>
        ))}
      </ul>
    </details>
  );
}
