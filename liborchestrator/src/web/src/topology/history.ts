// Rebuilds past topologies from events, and compares them. Pure.
import type { TopologyEvent } from '../api_types.ts';
import { byName, nameOf } from '../text.ts';
import type { TreeInstance } from './instance_state.ts';

// The latest event of each member, by its name.
export type Members = ReadonlyMap<string, TopologyEvent>;

export interface Difference {
  name: string;
  text: string;
}

const detourMilliseconds = 5_000;

// While the master changes, a server counts as another cluster's until all have been probed again.
export function withoutDetours(events: TopologyEvent[]): TopologyEvent[] {
  const returns = new Map<string, number>();
  const kept = events.toReversed().filter(({ at, key, isMember }) => {
    if (isMember) returns.set(nameOf(key), Date.parse(at));
    return isMember || (returns.get(nameOf(key)) ?? Infinity) - Date.parse(at) > detourMilliseconds;
  });
  return kept.reverse();
}

// The times at which the cluster changed; not those at which an instance did that was elsewhere.
export function momentsOf(events: TopologyEvent[]): string[] {
  const members = new Set<string>();
  const moments = new Set<string>();
  for (const { at, key, isMember } of events) {
    if (isMember) members.add(nameOf(key));
    if (isMember || members.delete(nameOf(key))) moments.add(at);
  }
  return [...moments];
}

const calmMilliseconds = 30_000;

// A failover is a burst of changes, and what people compare with is the calm before the latest burst. A cluster that has
// never been calm for that long has its longest pause instead.
export function openingMoment(moments: string[]): string | undefined {
  const pauses = moments.map((moment, at) => Math.min(calmMilliseconds, Date.parse(moments[at + 1] ?? moment) - Date.parse(moment)));
  return moments[pauses.lastIndexOf(pauses.reduce((longest, pause) => Math.max(longest, pause), 0))];
}

export function membersAt(events: TopologyEvent[], moment: string): Members {
  const past = events.slice(0, events.findLastIndex((event) => event.at === moment) + 1);
  const latest = new Map(past.map((event) => [nameOf(event.key), event]));
  return new Map([...latest].filter(([, event]) => event.isMember));
}

const isStopped = (event: TopologyEvent): boolean => nameOf(event.master) !== '' && !event.isReplicating;

export function treeInstanceOf(event: TopologyEvent): TreeInstance {
  const problems = [!event.isReachable && 'last_check_invalid', isStopped(event) && 'not_replicating'];
  return { Key: event.key, MasterKey: event.master, ReadOnly: event.isReadOnly, Problems: problems.filter((problem) => problem !== false) };
}

const isMaster = (event: TopologyEvent): boolean => nameOf(event.master) === '';

// An old master is outside the replication tree until it rejoins, but still belongs to the cluster.
function departureOf(server: TopologyEvent, remaining: Members): string {
  const successor = isMaster(server) && [...remaining.values()].find(isMaster);
  return successor ? `was replaced as the master by ${nameOf(successor.key)}` : 'left the replication tree';
}

function changesOf(before: TopologyEvent | undefined, members: Members): string[] {
  if (!before) return ['joined the replication tree'];
  const after = members.get(nameOf(before.key));
  if (!after) return [departureOf(before, members)];
  const [former, master] = [nameOf(before.master), nameOf(after.master)];
  const changes = [
    former !== master && (master ? `moved below ${master}` : `no longer replicates from ${former}`),
    before.isReadOnly !== after.isReadOnly && (after.isReadOnly ? 'became read-only' : 'became writable'),
    before.isReachable !== after.isReachable && (after.isReachable ? 'answers again' : 'became unreachable'),
    master !== '' && isStopped(before) !== isStopped(after) && (isStopped(after) ? 'stopped replicating' : 'replicates again'),
  ];
  return changes.filter((change) => change !== false);
}

export function differences(before: Members, after: Members): Difference[] {
  const names = [...new Set([...before.keys(), ...after.keys()])].sort(byName);
  return names.map((name) => ({ name, text: changesOf(before.get(name), after).join(', ') })).filter(({ text }) => text !== '');
}

export interface Change {
  from: string;
  to: string;
  found: Difference[];
}

// A fast failover is recorded at the same moment as the failure, when the old master is no longer a member.
function withFailures(found: Difference[], before: Members, events: TopologyEvent[], moment: string): Difference[] {
  const failed = events.filter(({ at, key, isMember, isReachable }) => at === moment && !isMember && !isReachable && before.get(nameOf(key))?.isReachable);
  return found.map(({ name, text }) => ({ name, text: failed.some(({ key }) => nameOf(key) === name) ? `became unreachable, ${text}` : text }));
}

// The latest changes, the newest first. A moment at which only a detail changed has no entry.
export function latestChanges(events: TopologyEvent[], most: number): Change[] {
  const moments = momentsOf(events).slice(-most - 1);
  const members = moments.map((moment) => membersAt(events, moment));
  const changes = moments.slice(1).map((to, at) => {
    const before: Members = members[at] ?? new Map();
    return { from: moments[at] ?? to, to, found: withFailures(differences(before, members[at + 1] ?? new Map()), before, events, to) };
  });
  return changes.filter(({ found }) => found.length > 0).reverse();
}
