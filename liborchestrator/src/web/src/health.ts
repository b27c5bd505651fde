// Arranges the server's verdict on each cluster for display. The problems are those that `status` prints. Pure.
import type { ClusterOverview, Finding, HealthProblem, Key, Readiness } from './api_types.ts';
import { rank } from './findings.ts';
import { byName, clusterTitle, nameOf, words } from './text.ts';
import type { Level } from './topology/instance_state.ts';

export interface Problem extends HealthProblem {
  title: string;
  level: Level; // the worst of its own severity and those of its consequences
  consequences: HealthProblem[];
}

export interface Evidence {
  clusters: ClusterOverview[];
  findings: Finding[];
  readiness: Readiness[] | undefined; // it comes later, since it may have to ask the servers
  isCurrent: boolean; // false when any of it could not be renewed
}

export interface Health extends ClusterOverview {
  readiness: Readiness | undefined;
  findings: Finding[];
  problems: Problem[]; // worst first
  level: Level;
}

export const needsAttention = ({ level }: { level: Level }): boolean => level === 'critical' || level === 'warning';

// For the codes that do not read as a title.
const titles: Partial<Record<string, string>> = {
  'former-master': 'Old master is writable',
  'global-switch': 'Automatic recovery disabled',
  'read-only-master': 'Read-only master',
  'recent-recovery': 'Automatic failover blocked',
  'single-failure': 'No spare semi-sync replica',
  'source-channel': 'Outside source not followed',
  'source-broken': 'Replication from outside is broken',
  unconfirmed: 'Master not confirmed after the restore',
  undeclared: 'A failover can lose commits',
  reopened: 'Master made writable again',
  stream: 'Readers of the binary log',
  filter: 'No automatic failover',
  takeover: 'Cannot switch over',
};

function titleOf({ Code: code, Key: key, Hold: hold, MemberState: state }: HealthProblem, readiness: Readiness | undefined): string {
  if (code === 'downtime' && hold?.Kind === 'pause') return 'Paused';
  if (!state) return titles[code] ?? words(code).replace(/(semi) sync/i, '$1-sync');
  const role = readiness?.Health?.Members?.find((each) => nameOf(each.Key) === nameOf(key))?.Role ?? 'none';
  return `${role === 'none' ? 'Server' : words(role)} ${state === 'outside' ? 'not replicating' : state === 'unknown' ? 'not checked' : state}`;
}

// Within a level, an outage comes first, and the state of a server before what it means for a later failover.
const urgencyOf = (problem: Problem): number => (problem.Aspect === 'writes' ? 0 : problem.MemberState ? 1 : 2);

function causesAmong(entries: HealthProblem[], readiness?: Readiness): Problem[] {
  const causes = entries.flatMap((entry, at): Problem[] => {
    if (entry.Cause !== undefined) return [];
    const consequences = entries.filter(({ Cause: cause }) => cause === at);
    const level = consequences.reduce((worst, { Severity: each }) => (rank(each) < rank(worst) ? each : worst), entry.Severity);
    return [{ ...entry, title: titleOf(entry, readiness), level, consequences }];
  });
  return causes.sort((one, next) => rank(one.level) - rank(next.level) || urgencyOf(one) - urgencyOf(next));
}

const unknown: HealthProblem = { Aspect: 'writes', Severity: 'warning', Code: 'state-unknown', Key: null, Problem: 'there is no current information about this cluster', Remedy: '' };

// A failure must be visible even if the verdict is late.
function withoutVerdict(findings: Finding[]): HealthProblem[] {
  const failures = findings.filter((each) => each.IsActionableRecovery);
  return [
    ...failures.map((each): HealthProblem => ({ ...unknown, Severity: 'critical', Code: each.Analysis, Key: each.AnalyzedInstanceKey, Problem: each.Description })),
    { ...unknown, Severity: 'notice', Code: 'readiness-unknown', Problem: 'the servers have not been checked yet' },
  ];
}

// Worst first.
export function healthOf(evidence: Evidence): Health[] {
  const all = evidence.clusters.map((overview): Health => {
    const { cluster } = overview;
    if (!evidence.isCurrent) return { cluster, durability: 'unknown', readiness: undefined, findings: [], problems: causesAmong([unknown]), level: 'warning' };
    const readiness = evidence.readiness?.find((each) => each.Cluster.ClusterName === cluster.ClusterName);
    const findings = evidence.findings.filter((each) => each.ClusterDetails.ClusterName === cluster.ClusterName);
    const problems = causesAmong(readiness?.Health?.Problems ?? withoutVerdict(findings), readiness);
    return { ...overview, readiness, findings, problems, level: problems[0]?.level ?? 'ok' };
  });
  return all.sort((one, next) => rank(one.level) - rank(next.level) || byName(clusterTitle(one.cluster), clusterTitle(next.cluster)));
}

// The analysis omits a master that is in maintenance; the verdict still advises its recovery.
export function serversToRecover({ findings, problems }: Health): Key[] {
  const advised = problems.flatMap((each) => each.Actions ?? []).flatMap(({ Operation: operation, Key: key }) => (operation === 'recover' && key ? [key] : []));
  const found = findings.filter((each) => each.IsActionableRecovery).map((each) => each.AnalyzedInstanceKey);
  return [...new Map([...advised, ...found].map((key) => [nameOf(key), key])).values()];
}

export const isPaused = ({ readiness }: Health): boolean => readiness?.Points.some((point) => point.Hold?.Kind === 'pause') ?? false;
