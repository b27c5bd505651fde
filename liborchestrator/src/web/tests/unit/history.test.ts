import { expect, test } from 'vitest';
import type { TopologyEvent } from '../../src/api_types.ts';
import { differences, latestChanges, membersAt, momentsOf, openingMoment, withoutDetours } from '../../src/topology/history.ts';
import { keyOf } from './samples.ts';

const time = (seconds: number): string => new Date(seconds * 1000).toISOString();

function event(seconds: number, name: string, master = '', more: Partial<TopologyEvent> = {}): TopologyEvent {
  const isReplica = master !== '';
  return { at: time(seconds), key: keyOf(name), master: keyOf(master), isMember: true, isReachable: true, isReadOnly: isReplica, isReplicating: isReplica, ...more };
}

const failover = [
  event(0, 'a'),
  event(1, 'b', 'a'),
  event(1, 'c', 'a'),
  event(100, 'a', '', { isReachable: false }),
  event(100, 'c', 'a', { isReplicating: false }),
  event(101, 'a', '', { isMember: false, isReachable: false }),
  event(101, 'b'),
  event(102, 'c', 'b'),
  event(500, 'a', '', { isMember: false }),
];

const between = (from: number, to: number): string[] => differences(membersAt(failover, time(from)), membersAt(failover, time(to))).map(({ name, text }) => `${name} ${text}`);

test('what an instance does outside the cluster is no moment of it', () => {
  expect(momentsOf(failover)).toEqual([0, 1, 100, 101, 102].map(time));
});

test('a server that is seen apart for a moment has not left the cluster', () => {
  expect(withoutDetours(failover.toSpliced(5, 0, event(100.5, 'b', '', { isMember: false })))).toEqual(failover);
  const rejoined = [...failover, event(600, 'a', 'b')];
  expect(withoutDetours(rejoined)).toEqual(rejoined);
});

test('a comparison opens before the latest burst of changes', () => {
  expect(openingMoment([0, 5000, 5060, 5061].map(time))).toBe(time(5000));
  expect(openingMoment([0, 1, 6, 7].map(time))).toBe(time(1));
  expect(openingMoment([time(3)])).toBe(time(3));
});

test('differences name only what has changed', () => {
  expect(between(1, 1)).toEqual([]);
  expect(between(0, 1)).toEqual(['b:3306 joined the replication tree', 'c:3306 joined the replication tree']);
  expect(between(1, 100)).toEqual(['a:3306 became unreachable', 'c:3306 stopped replicating']);
  expect(between(1, 102)).toEqual(['a:3306 was replaced as the master by b:3306', 'b:3306 no longer replicates from a:3306, became writable', 'c:3306 moved below b:3306']);
});

test('the list of events has the latest changes, the newest first', () => {
  const changes = latestChanges(failover, 2);
  expect(changes.map(({ from, to }) => [from, to])).toEqual([[time(101), time(102)], [time(100), time(101)]]);
  expect(changes[0]?.found).toEqual([{ name: 'c:3306', text: 'moved below b:3306, replicates again' }]);
});

test('the list names a failure that was recorded together with its failover', () => {
  const [change] = latestChanges(failover.slice(0, 7).toSpliced(3, 2), 1);
  expect(change?.found[0]).toEqual({ name: 'a:3306', text: 'became unreachable, was replaced as the master by b:3306' });
  expect(latestChanges(failover.slice(0, 7), 1)[0]?.found[0]?.text).toBe('was replaced as the master by b:3306');
});

test('only a master with a successor was replaced', () => {
  const withDeparture = (name: string) => membersAt([...failover.slice(0, 3), event(2, name, '', { isMember: false })], time(2));
  for (const name of ['a', 'c']) {
    expect(differences(membersAt(failover, time(1)), withDeparture(name))).toEqual([{ name: `${name}:3306`, text: 'left the replication tree' }]);
  }
});
