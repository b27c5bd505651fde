import { expect, test } from 'vitest';
import { operationsIn } from '../../src/operations/remedies.ts';
import { keyOf } from './samples.ts';

const instance = keyOf('db2');

test('a command becomes a request without its overrides', () => {
  expect(operationsIn('orchestrator-client rebuild db2:3306 db3:3306 --accept-data-loss', instance)).toEqual({
    requests: [{ operation: 'rebuild', instance, destination: keyOf('db3') }],
    isWhole: true,
  });
});

test('the text of a remedy with further steps is kept', () => {
  expect(operationsIn('correct the cause, and use start-replica', instance)).toEqual({ requests: [{ operation: 'start-replica', instance }], isWhole: false });
});

test.each(['orchestrator-client rebuild db1:3306', 'orchestrator-client start-replica db2:3306 --channel b', 'use constructor'])('no button for: %s', (remedy) => {
  expect(operationsIn(remedy, instance).requests).toEqual([]);
});
