// Says in words how an instance is, worst first.
import type { FormerMaster, Instance } from '../api_types.ts';

// What the pages know beside the server's document.
interface Additions {
  fence?: FormerMaster['State'] | undefined; // of an old master
  isInMaintenance?: boolean;
  outcome?: State; // of a simulated failure
  note?: string; // shown on its card in place of an error
}

export type ShownInstance = Instance & Additions;

// What a tree needs of an instance; no more is known of one in the past.
export type TreeInstance = Pick<Instance, 'Key' | 'MasterKey' | 'ReadOnly' | 'Problems'> & Partial<Instance> & Additions;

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

const fenceStates = {
  fenced: { level: 'notice', text: 'fenced' },
  unreachable: { level: 'muted', text: 'unreachable' },
  writable: { level: 'critical', text: 'writable' },
} as const;

export function errorOf(instance: TreeInstance): string {
  const errors = instance.IsLastCheckValid === false ? [instance.LastCheckError] : [instance.LastSQLError, instance.LastIOError];
  const error = errors.find(Boolean) ?? '';
  // The legacy fields are quoted strings, and a probe's error begins with the instance's name.
  return /^".*"$/s.test(error) ? error.slice(1, -1).replace(/\\(["\\])/g, '$1') : error.replace(/^\S+:\d+: /, '');
}

export function lagOf(instance: TreeInstance): string {
  const lag = instance.ReplicationLagSeconds;
  return lag?.Valid ? `${lag.Int64} s` : '';
}

export const isReplica = (instance: TreeInstance): boolean => instance.MasterKey.Hostname !== '';

export function roleOf(instance: TreeInstance): string {
  if (instance.fence) return 'old master';
  if (instance.ReplicationGroupName && instance.ReplicationGroupMemberRole) return instance.ReplicationGroupMemberRole.toLowerCase();
  if (!isReplica(instance)) return 'master';
  return instance.IsCoMaster ? 'co-master' : '';
}

export function stateOf(instance: TreeInstance): State {
  if (instance.outcome) return instance.outcome;
  if (instance.fence) return fenceStates[instance.fence];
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
  const marks = [
    instance.IsLastCheckValid === false ? '' : instance.ReadOnly ? 'ro' : 'rw',
    isReplica(instance) && instance.IsLastCheckValid !== false ? lagOf(instance) : '',
    instance.ReplicationGroupName ? 'group replication' : '',
    gtidOf(instance),
    instance.SQLDelay ? `delayed ${instance.SQLDelay} s` : '',
    instance.IsDowntimed ? 'downtime' : '',
    instance.isInMaintenance ? 'maintenance' : '',
    instance.DataCenter ?? '',
  ];
  return marks.filter((mark) => mark !== '');
}

// Promotion rule, semi-sync role, version and binary log format. A narrow window cuts the last ones short.
export function settingsOf(instance: TreeInstance): string[] {
  const roles = [instance.SemiSyncMasterStatus && 'master', instance.SemiSyncReplicaStatus && isReplica(instance) && 'replica'].filter(Boolean);
  const settings = [
    instance.PromotionRule,
    roles.length > 0 ? `semi-sync ${roles.join('+')}` : '',
    /^[\d.]+(-MariaDB)?/.exec(instance.Version ?? '')?.[0],
    instance.LogBinEnabled ? instance.Binlog_format : 'no binlog',
  ];
  return settings.filter((setting): setting is string => Boolean(setting));
}
