import { expect, test } from 'vitest';
import { duration, progressOf, words } from '../../src/text.ts';

test.each([
  [35, '35 ms'],
  [1_240, '1.2 s'],
  [59_600, '1 min'],
  [200_000, '3 min 20 s'],
  [7_500_000, '2 h 5 min'],
  [86_400_000, '1 d'],
])('%d ms is %s', (milliseconds, text) => {
  expect(duration(milliseconds)).toBe(text);
});

test.each([
  ['DeadMasterWithoutReplicas', 'Dead master without replicas'],
  ['NoWriteableMasterStructureWarning', 'No writeable master structure warning'],
  ['AllMasterReplicasNotReplicatingOrDead', 'All master replicas not replicating or dead'],
  ['NotEnoughValidSemiSyncReplicasStructureWarning', 'Not enough valid semi sync replicas structure warning'],
  ['DifferentGTIDModesStructureWarning', 'Different GTID modes structure warning'],
  ['save-evidence', 'Save evidence'],
])('%s reads %s', (code, text) => {
  expect(words(code)).toBe(text);
});

test.each([
  ['copied 120 of about 480 MiB', 0.25],
  ['copied 500 of about 480 MiB', 1],
  ['copied 0 of about 0 MiB', undefined],
  ['preparing the copy', undefined],
])('the progress of "%s" is %s', (message, share) => {
  expect(progressOf(message)).toBe(share);
});
