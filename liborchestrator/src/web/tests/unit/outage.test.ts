import { expect, test } from 'vitest';
import type { Recovery, Step } from '../../src/api_types.ts';
import { outageOf } from '../../src/outage.ts';
import { keyOf } from './samples.ts';

const began = 100_000;
const time = (offset: number): string => new Date(began + offset).toISOString();
const step = (from: number, to: number, text: string): Step => ({ id: 0, at: time(from), name: '', phase: 'done', message: `${text} (after ${to} ms)` });

function recovery(entry: object, survived?: number, SemiSync = false): Recovery {
  const Certificate = { SurvivedBefore: survived === undefined ? null : time(survived), Rule: { SemiSync } };
  return { AnalysisEntry: { AnalyzedInstanceKey: keyOf('db1'), Analysis: 'DeadMaster', ...entry }, SuccessorKey: keyOf('db2'), Certificate } as Recovery;
}

const claim = step(0, 5, 'claim: epoch 7');
const promoted = [claim, step(70, 80, 'promote: db2:3306: has 1 semi-sync replicas'), step(60, 100, 'promote: db2:3306: takes writes')];
const fenced = [...promoted, step(5, 20, 'fence: db1:3306: waiting for a lock'), step(30, 40, 'fence: db1:3306: is read-only'), step(100, 300, 'fence: db1:3306: its client sessions are ended')];

test.each<[string, Parameters<typeof outageOf>, string]>([
  ['a dead master', [recovery({}, -200), promoted], 'between 100 ms and 300 ms'],
  ['a dead semi-sync master', [recovery({}, -200, true), promoted], 'at least 100 ms'],
  ['a held recovery', [recovery({}, -60_200), promoted, began - 60_000], 'about 1 min'],
  ['no ping', [recovery({}), promoted], 'at least 100 ms'],
  ['a verdict that rests on no ping', [recovery({}, 20), promoted], 'at least 100 ms'],
  ['a master that answers but cannot commit', [recovery({ Analysis: 'MasterCannotCommit' }, -200), promoted], 'at least 100 ms'],
  ['a switchover', [recovery({ CommandHint: 'graceful-master-takeover' }), fenced], 'about 70 ms'],
  ['a forced failover', [recovery({ CommandHint: 'force-master-failover' }, -200), fenced], 'at least 60 ms'],
  ['a successor that stays read-only', [recovery({}, -200), [claim, step(60, 100, 'promote: db2:3306: is left read-only')]], ''],
  ['a promotion by an earlier leader', [recovery({}, -200), [claim, step(60, 100, 'promote: db2:3306: takes writes already')]], ''],
])('the time without writes with %s', (_, record, expected) => {
  expect(outageOf(...record).withoutWrites).toBe(expected);
});
