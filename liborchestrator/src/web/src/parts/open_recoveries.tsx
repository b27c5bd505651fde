// Recoveries that run, or that nobody has acknowledged yet.
import { shortName } from '../display.ts';
import { recoveryAddress, resultOf } from '../recovery_result.ts';
import { useResource } from '../resource.ts';
import { clusterTitle, count, nameOf } from '../text.ts';
import { LossVerdict } from './certificate_view.tsx';
import { Tag, Time } from './page_parts.tsx';

const mostShown = 3;

// Of one cluster, or of all.
export function OpenRecoveries({ clusterName = '' }: { clusterName?: string }) {
  const { value } = useResource('/recoveries', { clusterName, unacknowledged: 'true' });
  const path = clusterName ? `audit-recovery/cluster/${encodeURIComponent(clusterName)}` : 'audit-recovery';
  const all = value ?? [];
  if (all.length === 0) return null;
  return (
    <section class="panel" aria-label="Unacknowledged recoveries">
      <h2>Recent recoveries</h2>
      <ul class="rows">
        {all.slice(0, mostShown).map((recovery) => {
          const { level, text } = resultOf(recovery);
          const { AnalyzedInstanceKey: failed, ClusterDetails: cluster } = recovery.AnalysisEntry;
          return (
            <li key={recovery.Id}>
              <Tag level={level}>{text}</Tag>
              <a href={recoveryAddress(recovery)}>
                {clusterTitle(cluster)}: {shortName(nameOf(failed))}
                {recovery.SuccessorKey && ` → ${shortName(nameOf(recovery.SuccessorKey))}`}
              </a>
              {recovery.Certificate && <span>Data loss: <LossVerdict certificate={recovery.Certificate} /></span>}
              <span class="quiet">
                <Time at={recovery.RecoveryStartTimestamp} />
              </span>
            </li>
          );
        })}
      </ul>
      {all.length > mostShown && (
        <p class="quiet">
          <a href={path}>and {count(all.length - mostShown, 'more', 'more')}</a>
        </p>
      )}
    </section>
  );
}
