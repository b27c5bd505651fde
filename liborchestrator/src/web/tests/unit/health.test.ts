import { expect, test } from 'vitest';
import type { ClusterInfo, Readiness, ReadinessPoint, Recovery } from '../../src/api_types.ts';
import { healthOf, type Evidence } from '../../src/health.ts';
import { instance, keyOf } from './samples.ts';

const cluster = { ClusterName: 'db1:3306', ClusterAlias: 'shop' } as ClusterInfo;
const ready: Readiness = { Cluster: cluster, IsReady: true, MasterKey: keyOf('db1'), SuccessorKey: keyOf('db2'), Points: [] };
const healthy: Evidence = { clusters: [{ cluster, durability: 'semi-sync' }], findings: [], problems: [], formerMasters: [], recoveries: [], readiness: [ready], isCurrent: true };

const prevented = (Kind: string, IsIntended: boolean) => ({ readiness: [{ ...ready, IsReady: false, Points: [{ Severity: 'prevents', Kind, IsIntended } as ReadinessPoint] }] });
const recovered = (more: object) => ({
  recoveries: [{ AnalysisEntry: { ClusterDetails: { ClusterName: 'db0:3306', ClusterAlias: 'shop' } }, RecoveryEndTimestamp: 'then', IsSuccessful: true, LostReplicas: [], ...more } as unknown as Recovery],
});

test.each<[string, Partial<Evidence>, string, string | undefined]>([
  ['nothing', {}, 'ok', undefined],
  ['old data', { isCurrent: false }, 'warning', 'State unknown'],
  ['no readiness', { readiness: undefined }, 'notice', 'Readiness unknown'],
  ['no filter', prevented('filter', true), 'notice', 'No automatic failover'],
  ['a recent recovery', prevented('recent-recovery', false), 'warning', 'Automatic failover blocked'],
  ['no candidate', prevented('no-candidate', false), 'warning', 'Cannot fail over'],
  ['degraded semi-sync', { clusters: [{ cluster, durability: 'degraded' }] }, 'warning', 'Semi-sync is degraded'],
  ['a broken replica', { problems: [instance('db2', 'db1', { ClusterName: 'db1:3306', Problems: ['not_replicating'] })] }, 'critical', 'Not replicating'],
  ['a failed hook', recovered({ AllErrors: ['hook'] }), 'warning', 'Recovered, 1 error'],
  ['a provisional verdict', recovered({ Certificate: { Verdict: 'LOSSLESS', ProvisionalUntil: 'soon' } }), 'warning', 'Recovered, verdict provisional'],
  ['a writable old master', { formerMasters: [{ Key: keyOf('db0'), SuccessorKey: keyOf('db1'), ClusterName: 'db1:3306', State: 'writable' }] }, 'critical', 'Old master is writable'],
])('the level of a cluster with %s', (_, change, level, title) => {
  const [health] = healthOf({ ...healthy, ...change });
  expect([health?.level, health?.problems[0]?.title]).toEqual([level, title]);
});

test('a consequence is shown with its cause, which takes its level', () => {
  const Problems = [
    { Aspect: 'protection', Severity: 'critical', Code: 'protection-lost', Key: keyOf('db1'), Problem: 'automatic failover is lost', Cause: 1 },
    { Aspect: 'replication', Severity: 'warning', Code: 'instance', Key: keyOf('db2'), Problem: 'it is unreachable', MemberState: 'unreachable' },
  ];
  const Members = [{ Key: keyOf('db2'), State: 'unreachable', Problem: 'is unreachable' }];
  const [health] = healthOf({ ...healthy, readiness: [{ ...ready, Health: { Level: 'critical', Problems, Members } } as unknown as Readiness] });
  expect(health?.problems).toMatchObject([{ title: 'Unreachable', level: 'critical', consequences: [{ Code: 'protection-lost' }] }]);
});
