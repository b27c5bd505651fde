// Says in words how an instance is, worst first.
import type { Instance } from '../api_types.ts';

// What a tree needs of an instance; no more is known of one in the past.
export type TreeInstance = Pick<Instance, 'Key' | 'MasterKey' | 'ReadOnly' | 'Problems'> & Partial<Instance>;

export type Level = 'ok' | 'notice' | 'warning' | 'critical' | 'muted';

export interface State {
  level: Level;
  text: string;
}

// Source: the names that the server gives to problems (topology/problems.hpp).
const problemTexts: Record<string, State> = {
  last_check_invalid: { level: 'critical', text: 'unreachable' },
  not_recently_checked: { level: 'warning', text: 'not checked' },
  not_replicating: { level: 'critical', text: 'not replicating' },
  replication_lag: { level: 'warning', text: 'lagging' },
  errant_gtid: { level: 'warning', text: 'errant GTID' },
  group_replication_member_not_online: { level: 'critical', text: 'group member not online' },
};

export function lagOf(instance: TreeInstance): string {
  const lag = instance.ReplicationLagSeconds;
  return lag?.Valid ? `${lag.Int64} s` : '';
}

export const isReplica = (instance: TreeInstance): boolean => instance.MasterKey.Hostname !== '';

export function roleOf(instance: TreeInstance): string {
  if (instance.ReplicationGroupName && instance.ReplicationGroupMemberRole) return instance.ReplicationGroupMemberRole.toLowerCase();
  if (!isReplica(instance)) return 'master';
  return instance.IsCoMaster ? 'co-master' : '';
}

export function stateOf(instance: TreeInstance): State {
  const problems = (instance.Problems ?? []).map((name) => problemTexts[name] ?? { level: 'warning', text: name } as const);
  const worst = problems.find((each) => each.level === 'critical') ?? problems[0];
  if (!worst) return { level: 'ok', text: 'ok' };
  const text = worst.text === 'lagging' ? `lags ${lagOf(instance)}` : worst.text;
  return { level: instance.IsDowntimed ? 'muted' : worst.level, text };
}

export function gtidOf(instance: TreeInstance): string {
  if (instance.UsingOracleGTID || instance.UsingMariaDBGTID) return 'GTID';
  return instance.UsingPseudoGTID ? 'pseudo-GTID' : '';
}

// Cards have little room.
export const meaningOf = (mark: string): string => ({ ro: 'read-only', rw: 'writable' })[mark] ?? mark;

// What is noted below the name; the drawer says it at length.
export function marksOf(instance: TreeInstance): string[] {
  const semiSync = [instance.SemiSyncMasterStatus, instance.SemiSyncReplicaStatus].includes(true);
  const marks = [
    instance.ReadOnly ? 'ro' : 'rw',
    isReplica(instance) ? lagOf(instance) : '',
    instance.ReplicationGroupName ? 'group replication' : '',
    gtidOf(instance),
    semiSync ? 'semi-sync' : '',
    instance.SQLDelay ? `delayed ${instance.SQLDelay} s` : '',
    instance.IsDowntimed ? 'downtime' : '',
    instance.DataCenter ?? '',
  ];
  return marks.filter((mark) => mark !== '');
}
