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
