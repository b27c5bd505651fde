import { expect, test } from 'vitest';
import type { Recovery } from '../../src/api_types.ts';
import { causeOf, requesterOf, resultOf } from '../../src/recovery_result.ts';

test.each([
  [{}, ['Dead master', '', 'recovered']],
  [{ RequestedCommand: 'recover', RequestedBy: '' }, ['Dead master', 'an operator (recover)', 'recovered']],
  [{ Analysis: 'NoWriteableMasterStructureWarning' }, ['Read-only master', '', 'recovered']],
  [{ CommandHint: 'force-master-failover' }, ['Forced by an operator', 'an operator', 'recovered']],
  [{ CommandHint: 'graceful-master-takeover', RequestedCommand: 'graceful-master-takeover-auto', RequestedBy: 'ann' }, ['Switchover', 'ann (graceful-master-takeover-auto)', 'switched over']],
])('the cause, requester and result of %o', (entry, expected) => {
  const recovery = { AnalysisEntry: { Analysis: 'DeadMaster', ...entry }, RecoveryEndTimestamp: 'then', IsSuccessful: true, LostReplicas: [] } as unknown as Recovery;
  expect([causeOf(recovery), requesterOf(recovery), resultOf(recovery).text]).toEqual(expected);
});

test.each([
  [{ Verdict: 'LOSSLESS', Missing: '0-1-9' }, { level: 'ok', text: 'recovered' }],
  [{ Verdict: 'BOUNDED', Missing: '' }, { level: 'warning', text: 'recovered, last commits may be lost' }],
  [{ Verdict: 'BOUNDED', Missing: '0-1-9' }, { level: 'critical', text: 'recovered, transactions lost' }],
])('the result with the verdict %o', (Certificate, expected) => {
  const recovery = { AnalysisEntry: {}, RecoveryEndTimestamp: 'then', IsSuccessful: true, LostReplicas: [], Certificate } as unknown as Recovery;
  expect(resultOf(recovery)).toEqual(expected);
});
