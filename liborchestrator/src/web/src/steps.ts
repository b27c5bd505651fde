// What the steps of recoveries and operations are called on the pages. Source of the names: topology/recovery/report.hpp.
import { words } from './text.ts';

const titles: Partial<Record<string, string>> = {
  claim: 'Begin',
  'save-evidence': 'Record the state',
  'detection-hooks': 'Run the hooks',
  'pre-hooks': 'Run the hooks',
  fence: 'Stop writes on the old master',
  freeze: 'Stop the receivers',
  choose: 'Choose the successor',
  apply: 'Apply the relay log',
  'catch-up': 'Fetch missing transactions',
  'look-again': 'Check the master again',
  promote: 'Make the successor writable',
  publish: 'Send clients to it',
  repoint: 'Move the replica',
  'forget-source': 'Remove the old source',
  thaw: 'Undo the changes',
  finish: 'End',
  'post-hooks': 'Run the hooks',
};

export const stepTitle = (name: string): string => titles[name] ?? words(name);
