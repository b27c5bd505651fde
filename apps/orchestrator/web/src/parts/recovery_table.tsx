// Recoveries or detected failures, a row each.
import type { Recovery } from '../api_types.ts';
import { causeOf, recoveryAddress, resultOf } from '../recovery_result.ts';
import { clusterAddress, clusterTitle } from '../text.ts';
import { Host, Tag, Time } from './page_parts.tsx';
import { Table } from './table.tsx';

export function RecoveryTable({ rows, kind }: { rows: Recovery[]; kind: 'recoveries' | 'detections' }) {
  const isRecovery = kind === 'recoveries';
  const time = (row: Recovery) => <Time at={row.RecoveryStartTimestamp} />;
  return (
    <Table<Recovery>
      rows={rows}
      keyOf={(row) => row.Id}
      columns={{
        Time: (row) => (isRecovery ? <a href={recoveryAddress(row)}>{time(row)}</a> : time(row)),
        Cluster: ({ AnalysisEntry: { ClusterDetails: cluster } }) => <a href={clusterAddress(cluster)}>{clusterTitle(cluster)}</a>,
        Failed: (row) => <Host of={row.AnalysisEntry.AnalyzedInstanceKey} />,
        Failure: causeOf,
        ...(isRecovery && {
          Successor: (row) => (row.SuccessorKey ? <Host of={row.SuccessorKey} /> : 'none'),
          Result: (row) => <Tag level={resultOf(row).level}>{resultOf(row).text}</Tag>,
          Acknowledged: (row) => (row.Acknowledged ? `by ${row.AcknowledgedBy}` : 'not yet'),
        }),
      }}
    />
  );
}
