// Recoveries or detected failures, a row each.
import type { Recovery } from '../api_types.ts';
import { clusterAddress, clusterTitle, nameOf, words } from '../text.ts';
import type { Level } from '../topology/instance_state.ts';
import { Tag, Time } from './page_parts.tsx';
import { Table } from './table.tsx';

export function resultOf(recovery: Recovery): { level: Level; text: string } {
  if (recovery.RecoveryEndTimestamp === '') return { level: 'notice', text: 'running' };
  if (!recovery.IsSuccessful) return { level: 'critical', text: 'failed' };
  return recovery.AllErrors?.length ? { level: 'warning', text: 'recovered with errors' } : { level: 'ok', text: 'recovered' };
}

export const recoveryAddress = (recovery: Recovery): string => `audit-recovery/uid/${encodeURIComponent(recovery.UID)}`;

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
        Failed: (row) => <span class="host">{nameOf(row.AnalysisEntry.AnalyzedInstanceKey)}</span>,
        Failure: (row) => words(row.AnalysisEntry.Analysis),
        ...(isRecovery && {
          Successor: (row) => <span class="host">{nameOf(row.SuccessorKey) || 'none'}</span>,
          Result: (row) => <Tag level={resultOf(row).level}>{resultOf(row).text}</Tag>,
          Acknowledged: (row) => (row.Acknowledged ? `by ${row.AcknowledgedBy}` : 'not yet'),
        }),
      }}
    />
  );
}
