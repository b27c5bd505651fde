// Says in words how an instance is, worst first.
import type { FormerMaster, Instance, MemberStatus, RunningOperation } from '../api_types.ts';

// What the pages know beside the server's document.
interface Additions {
  fence?: FormerMaster['State'] | undefined; // of an old master
  memberState?: MemberStatus['State'] | undefined; // from the verdict on its cluster
  running?: RunningOperation | undefined;
  hasSemiSyncSource?: boolean;
  outside?: MemberStatus | undefined; // of a master that has an outside source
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

// What the probe of one server cannot show.
const memberStates: Partial<Record<MemberStatus['State'], State>> = {
  unknown: { level: 'warning', text: 'not checked' },
  rebuilding: { level: 'notice', text: 'rebuilding' },
  joining: { level: 'notice', text: 'joining' },
  incomplete: { level: 'warning', text: 'incomplete data' },
  drained: { level: 'muted', text: 'drained' },
  diverged: { level: 'warning', text: 'diverged' },
  writable: { level: 'warning', text: 'writable' },
};

export function errorOf(instance: TreeInstance): string {
  const errors = instance.IsLastCheckValid === false ? [instance.LastCheckError] : [instance.LastSQLError, instance.LastIOError];
  const error = errors.find(Boolean) ?? '';
  // The legacy fields are quoted strings, and a probe's error begins with the instance's name.
  return /^".*"$/s.test(error) ? error.slice(1, -1).replace(/\\(["\\])/g, '$1') : error.replace(/^\S+:\d+: /, '');
}

export function lagOf(instance: TreeInstance): string {
  if (instance.outside) return instance.outside.LagSeconds === null ? '' : `${instance.outside.LagSeconds} s`;
  const lag = instance.ReplicationLagSeconds;
  return lag?.Valid ? `${lag.Int64} s` : '';
}

export const hasSource = (instance: TreeInstance): boolean => instance.MasterKey.Hostname !== '';

export const isReplica = (instance: TreeInstance): boolean => hasSource(instance) && !instance.outside;

export function roleOf(instance: TreeInstance): string {
  if (instance.fence) return 'old master';
  if (instance.ReplicationGroupName && instance.ReplicationGroupMemberRole) return instance.ReplicationGroupMemberRole.toLowerCase();
  if (!isReplica(instance)) return 'master';
  return instance.IsCoMaster ? 'co-master' : 'replica';
}

export function stateOf(instance: TreeInstance): State {
  if (instance.outcome) return instance.outcome;
  const judged = instance.memberState && memberStates[instance.memberState];
  // A second writer is worse than any of those, unless the probe is outdated.
  if (judged && (instance.fence !== 'writable' || instance.memberState === 'unknown')) return judged;
  if (instance.fence) return fenceStates[instance.fence];
  const isStopped = instance.ReplicationIOThreadState !== 1 || instance.ReplicationSQLThreadState !== 1;
  if (instance.outside && isStopped && instance.IsLastCheckValid) return { level: 'critical', text: 'not replicating' };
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

// The last probe of an unreachable server is no statement about the present.
const isCurrent = (instance: TreeInstance): boolean => instance.memberState !== 'unknown' && instance.IsLastCheckValid !== false && !instance.Problems?.includes('last_check_invalid');

// Rpl_semi_sync_slave_status stays ON when the source has switched semi-sync off.
const acknowledges = (instance: TreeInstance): boolean => Boolean(instance.SemiSyncReplicaStatus && instance.hasSemiSyncSource) && instance.ReplicationIOThreadState === 1;

function semiSyncOf(instance: TreeInstance): string {
  if (instance.SemiSyncMasterEnabled && !instance.ReadOnly) {
    return instance.SemiSyncMasterStatus ? `waits for ${Math.max(1, instance.SemiSyncMasterWaitForReplicaCount ?? 1)} of ${instance.SemiSyncMasterClients ?? 0}` : 'not waiting';
  }
  if (acknowledges(instance)) return 'acknowledges';
  return instance.SemiSyncReplicaEnabled && isReplica(instance) ? 'inactive' : 'off';
}

// By label. A value is empty if it does not apply, or is not part of the history.
export function valuesOf(instance: TreeInstance): Record<'Mode' | 'Lag' | 'Semi-sync', string> {
  const current = (value: string): string => (isCurrent(instance) && value) || 'unknown';
  const isLive = instance.Version !== undefined;
  return {
    Mode: current(instance.ReadOnly ? 'read-only' : 'writable'),
    Lag: isLive && hasSource(instance) ? current(lagOf(instance)) : '',
    'Semi-sync': isLive ? current(semiSyncOf(instance)) : '',
  };
}

// What sets it apart from the other servers; the drawer says it at length.
export function marksOf(instance: TreeInstance): string {
  const marks = [
    instance.IsDowntimed && !instance.fence && 'downtime',
    instance.isInMaintenance && 'maintenance',
    instance.SQLDelay && `delayed ${instance.SQLDelay} s`,
    instance.PromotionRule && instance.PromotionRule !== 'neutral' && `promotion: ${instance.PromotionRule}`,
    instance.DataCenter && `DC: ${instance.DataCenter}`,
    instance.ReplicationGroupName && 'group replication',
  ];
  return marks.filter(Boolean).join(' · ');
}

export function settingsOf(instance: TreeInstance): string {
  const version = /^[\d.]+/.exec(instance.Version ?? '')?.[0];
  if (!version) return '';
  const settings = [`${instance.Version?.includes('MariaDB') ? 'MariaDB' : 'MySQL'} ${version}`, `binlog ${instance.LogBinEnabled ? (instance.Binlog_format ?? '') : 'off'}`, gtidOf(instance)];
  return settings.filter(Boolean).join(' · ');
}
