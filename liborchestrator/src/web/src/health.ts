// Joins the server's verdict on each cluster with the records that its problems are about. Pure.
import type { ClusterOverview, Finding, FormerMaster, HealthProblem, Instance, Key, MemberStatus, Readiness, ReadinessPoint, Recovery } from './api_types.ts';
import { codeOf, levelOf, rank } from './findings.ts';
import { resultOf } from './recovery_result.ts';
import { byName, clusterTitle, nameOf, words } from './text.ts';
import { errorOf, stateOf, type Level } from './topology/instance_state.ts';

export type Problem = { level: Level; title: string; key: Key | null; cause: string; consequences?: HealthProblem[]; isBeingFixed?: boolean } & (
  | { kind: 'finding'; finding: Finding }
  | { kind: 'instance'; instance: Instance }
  | { kind: 'member'; member: MemberStatus }
  | { kind: 'former-master'; former: FormerMaster }
  | { kind: 'readiness'; point: ReadinessPoint }
  | { kind: 'recovery'; recovery: Recovery }
  | { kind: 'verdict'; entry: HealthProblem }
  | { kind: 'other' }
);

export interface Evidence {
  clusters: ClusterOverview[];
  findings: Finding[];
  problems: Instance[];
  formerMasters: FormerMaster[];
  recoveries: Recovery[]; // that are not acknowledged
  readiness: Readiness[] | undefined; // it comes later, since it may have to ask the servers
  isCurrent: boolean; // false when any of it could not be renewed
}

export interface Health extends ClusterOverview {
  readiness: Readiness | undefined;
  problems: Problem[]; // worst first
  level: Level;
}

export const needsAttention = ({ level }: { level: Level }): boolean => level === 'critical' || level === 'warning';

function ofFinding(finding: Finding): Problem {
  const cause = finding.Analysis === 'NoProblem' ? (finding.Evidence ?? []).join('; ') : finding.Description;
  return { kind: 'finding', finding, level: levelOf(finding), title: words(codeOf(finding).replace(/StructureWarning$/, '')), key: finding.AnalyzedInstanceKey, cause };
}

function ofInstance(instance: Instance): Problem {
  const { level, text } = stateOf(instance);
  return { kind: 'instance', instance, level, title: words(text), key: instance.Key, cause: errorOf(instance) };
}

function ofMember(member: MemberStatus): Problem {
  return { kind: 'member', member, level: member.Problem ? 'warning' : 'notice', title: words(member.State), key: member.Key, cause: member.Problem && `It ${member.Problem}.` };
}

const formerStates = {
  fenced: { level: 'notice', title: 'Old master, fenced', cause: 'It is kept read-only until it rejoins as a replica.' },
  unreachable: { level: 'notice', title: 'Old master, unreachable', cause: 'It is fenced as soon as it answers.' },
  writable: { level: 'critical', title: 'Old master is writable', cause: 'Clients may be writing to two masters.' },
} as const;

// The other aspects are shown with their finding, instance, old master or readiness point.
function titleOf({ Aspect: aspect, Code: code, Severity: level }: HealthProblem): string | undefined {
  if (aspect === 'writes' && code === 'connection-limit') return words(code);
  if (aspect === 'writes') return code === 'not-probed' || code === 'UnreachableMaster' ? 'Writes unknown' : 'Takes no writes';
  if (aspect === 'protection') return level === 'critical' ? 'Protection lost' : undefined;
  if (aspect === 'switchover') return 'Cannot switch over';
  return aspect === 'endpoints' || aspect === 'settings' ? words(code) : undefined;
}

function ofVerdict(entry: HealthProblem): Problem[] {
  const title = titleOf(entry);
  return title ? [{ kind: 'verdict', entry, level: entry.Severity, title, key: entry.Key, cause: entry.Problem }] : [];
}

function ofPoint(point: ReadinessPoint, judged: HealthProblem[]): Problem {
  const isByDesign = point.Kind === 'filter' || point.Kind === 'no-replica';
  const title = isByDesign ? 'No automatic failover' : point.IsIntended || point.Kind === 'recent-recovery' ? 'Automatic failover blocked' : 'Cannot fail over';
  const level = judged.find(({ Code: code }) => code === point.Kind)?.Severity ?? (isByDesign ? 'notice' : 'warning');
  return { kind: 'readiness', point, level, title, key: point.Key, cause: point.Problem };
}

function ofRecovery(recovery: Recovery): Problem {
  const { level, text } = resultOf(recovery);
  return { kind: 'recovery', recovery, level, title: words(text), key: recovery.AnalysisEntry.AnalyzedInstanceKey, cause: recovery.AllErrors?.join('; ') ?? '' };
}

const other = (level: Level, title: string, cause: string): Problem => ({ kind: 'other', level, title, key: null, cause });

function isShownAs({ Code: code, Key: key, Aspect: aspect, MemberState: state, Problem: text }: HealthProblem, problem: Problem): boolean {
  if (nameOf(key) !== nameOf(problem.key)) return false;
  if (problem.kind === 'finding') return code === problem.finding.Analysis && aspect !== 'writes';
  if (problem.kind === 'member' || problem.kind === 'former-master') return state !== undefined || aspect === 'fencing';
  return text === problem.cause;
}

// A consequence is listed with its cause, if that is shown. A failure that can be recovered keeps its card.
function folded(problems: Problem[], judged: HealthProblem[]): Problem[] {
  const indexes = problems.map((problem) => judged.findIndex((entry) => isShownAs(entry, problem)));
  return problems.flatMap((problem, at) => {
    const entry = judged[indexes[at] ?? -1];
    const isCard = problem.kind === 'finding' && problem.finding.IsActionableRecovery;
    if (entry?.Cause !== undefined && indexes.includes(entry.Cause) && !isCard) return [];
    const consequences = judged.filter(({ Cause: cause }) => cause === indexes[at]);
    const worst = consequences[0]?.Severity ?? problem.level;
    return [{ ...problem, level: rank(worst) < rank(problem.level) ? worst : problem.level, consequences, isBeingFixed: entry?.Work?.Stage === 'running' }];
  });
}

function problemsOf({ cluster, durability }: ClusterOverview, evidence: Evidence, readiness: Readiness | undefined): Problem[] {
  const memberState = (key: Key) => readiness?.Health?.Members?.find((each) => nameOf(each.Key) === nameOf(key))?.State;
  const formerMasters = evidence.formerMasters
    .filter((former) => former.ClusterName === cluster.ClusterName)
    .map((former): FormerMaster => (memberState(former.Key) === 'unknown' ? { ...former, State: 'unreachable' } : former));
  const formerNames = formerMasters.map((former) => nameOf(former.Key));
  // Replicas that were left below an old master carry its name as that of their cluster.
  const names = new Set([cluster.ClusterName, ...formerNames]);
  const findings = evidence.findings.filter((finding) => names.has(finding.ClusterDetails.ClusterName));
  const explained = new Set([...formerNames, ...findings.filter(({ Analysis: code }) => code !== 'NoProblem').map((finding) => nameOf(finding.AnalyzedInstanceKey))]);
  const latest = evidence.recoveries.find(({ AnalysisEntry: { ClusterDetails: of } }) => of.ClusterAlias === cluster.ClusterAlias || names.has(of.ClusterName));
  const judged = readiness?.Health?.Problems ?? [];
  const isReadOnly = judged.some(({ Code: code }) => code === 'read-only-master');
  const members = (readiness?.Health?.Members ?? []).filter((each) => (each.Problem || each.State === 'drained') && !explained.has(nameOf(each.Key)));
  for (const { Key: key } of members) explained.add(nameOf(key));
  // An unreachable source is reported in place of its replicas.
  for (const each of evidence.problems) if (memberState(each.MasterKey) === 'unreachable') explained.add(nameOf(each.Key));
  const problems = [
    ...formerMasters.map((former): Problem => ({ kind: 'former-master', former, key: former.Key, ...formerStates[former.State] })),
    ...findings.filter((finding) => !isReadOnly || codeOf(finding) !== 'NoWriteableMasterStructureWarning').map(ofFinding),
    ...judged.flatMap(ofVerdict),
    ...members.map(ofMember),
    ...evidence.problems.filter((instance) => names.has(instance.ClusterName) && !explained.has(nameOf(instance.Key))).map(ofInstance),
    ...(latest && resultOf(latest).level !== 'ok' ? [ofRecovery(latest)] : []),
    ...(readiness?.Points ?? []).filter((point) => point.Severity === 'prevents').map((point) => ofPoint(point, judged)),
    ...(readiness ? [] : [other('notice', 'Readiness unknown', 'The servers have not been checked yet.')]),
    ...(durability === 'degraded' ? [other('warning', 'Semi-sync is degraded', 'Too few replicas acknowledge commits; a failover may lose transactions.')] : []),
  ];
  return folded(problems, judged);
}

// Worst first.
export function healthOf(evidence: Evidence): Health[] {
  const all = evidence.clusters.map((overview): Health => {
    if (!evidence.isCurrent) {
      const problems = [other('warning', 'State unknown', 'orchestrator has no current information about this cluster.')];
      return { cluster: overview.cluster, durability: 'unknown', readiness: undefined, problems, level: 'warning' };
    }
    const readiness = evidence.readiness?.find((each) => each.Cluster.ClusterName === overview.cluster.ClusterName);
    const problems = problemsOf(overview, evidence, readiness).sort((one, next) => rank(one.level) - rank(next.level));
    // A leader of an earlier release sends no verdict.
    return { ...overview, readiness, problems, level: readiness?.Health?.Level ?? problems[0]?.level ?? 'ok' };
  });
  return all.sort((one, next) => rank(one.level) - rank(next.level) || byName(clusterTitle(one.cluster), clusterTitle(next.cluster)));
}
