import { expect, test } from 'vitest';
import type { TopologyEvent } from '../../src/api_types.ts';
import { aftermathOf } from '../../src/topology/aftermath.ts';
import { keyOf } from './samples.ts';

function event(at: number, host: string, master: string, more: Partial<TopologyEvent> = {}): TopologyEvent {
  return { at: new Date(at).toISOString(), key: keyOf(host), master: keyOf(master), isMember: true, isReachable: true, isReadOnly: master !== '', isReplicating: master !== '', ...more };
}

const failover = [event(0, 'db1', ''), event(0, 'db2', 'db1'), event(900, 'db1', '', { isReachable: false }), event(1100, 'db1', '', { isMember: false }), event(1100, 'db2', '')];

test('a cluster is whole only when the old master replicates', () => {
  expect(aftermathOf(failover, 'db1:3306', 1000)).toMatchObject({ missing: ['db1:3306'], wholeAt: undefined });
  const rejoined = [...failover, event(5000, 'db1', 'db2', { isReplicating: false }), event(6000, 'db1', 'db2'), event(9000, 'db2', '', { isReachable: false })];
  const aftermath = aftermathOf(rejoined, 'db1:3306', 1000);
  expect(aftermath?.wholeAt).toBe(6000);
  expect(aftermath?.changes[0]).toEqual({ at: 900, text: 'db1:3306 became unreachable' });
});

test('a failure that was recorded late comes before its recovery', () => {
  expect(aftermathOf(failover, 'db1:3306', 850)?.changes[0]).toEqual({ at: 850, text: 'db1:3306 became unreachable' });
});

test('a history that begins after the failure gives no result', () => {
  expect(aftermathOf(failover.slice(2), 'db1:3306', 1000)).toBeUndefined();
});
