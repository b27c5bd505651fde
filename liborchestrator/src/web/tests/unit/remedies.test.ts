import { expect, test } from 'vitest';
import type { HealthAction } from '../../src/api_types.ts';
import { requestFor } from '../../src/operations/remedies.ts';
import { keyOf } from './samples.ts';

const rebuild: HealthAction = { Operation: 'rebuild', Key: keyOf('db2'), DestinationKey: keyOf('db3'), Cluster: '', Allow: ['not-a-replica'], AcceptDataLoss: true, IsConditional: true, Command: '' };

test('an action becomes a request without its overrides', () => {
  expect(requestFor(rebuild)).toEqual({ operation: 'rebuild', instance: keyOf('db2'), destination: keyOf('db3') });
});

test.each([{ Operation: 'constructor' }, { Operation: 'delay-replication' }, { Key: null }])('no request for %o', (change) => {
  expect(requestFor({ ...rebuild, ...change })).toBeUndefined();
});
