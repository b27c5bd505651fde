// The timeline of a cluster's servers around a recovery.
import type { Recovery } from '../api_types.ts';
import { isTakeover } from '../recovery_result.ts';
import { useResource } from '../resource.ts';
import { clusterTitle, duration, nameOf } from '../text.ts';
import { aftermathOf } from '../topology/aftermath.ts';
import { Message } from './page_parts.tsx';

const mostChanges = 30;

export function AftermathView({ recovery, began }: { recovery: Recovery; began: number }) {
  const entry = recovery.AnalysisEntry;
  const cluster = useResource('/clusters/{clusterHint}', { clusterHint: clusterTitle(entry.ClusterDetails) }).value;
  const events = useResource('/clusters/{clusterHint}/history', cluster ? { clusterHint: cluster.ClusterName } : null).value;
  const aftermath = events && aftermathOf(events, nameOf(entry.AnalyzedInstanceKey), began);
  if (!aftermath?.changes.length) return null;
  const { changes, missing, wholeAt } = aftermath;
  const milestones = [...changes.slice(0, mostChanges), { at: began, text: isTakeover(recovery) ? 'The switchover began' : 'The recovery began' }].sort((one, other) => one.at - other.at);
  const start = milestones[0]?.at ?? began;
  return (
    <section class="panel">
      <h2>Until the cluster is whole</h2>
      <ol class="milestones" aria-label="Changes of the servers">
        {milestones.map(({ at, text }) => (
          <li key={`${at} ${text}`}>
            <span class="offset">+{duration(at - start)}</span>
            <span>{text}</span>
          </li>
        ))}
      </ol>
      {changes.length > mostChanges && <p class="quiet">The cluster's history has the later changes.</p>}
      {wholeAt === undefined ? (
        <Message level="warning">{missing.length > 0 ? `Not back in service: ${missing.join(', ')}` : 'The cluster has no single master'}</Message>
      ) : (
        <Message level="ok">All servers were back in service after {duration(wholeAt - start)}</Message>
      )}
    </section>
  );
}
