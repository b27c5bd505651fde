// What dropping a replica on each other instance would mean. The dry run has the last word. Pure.
import { nameOf } from '../text.ts';
import { isReplica, type TreeInstance } from '../topology/instance_state.ts';

export type Drop = { operation: 'relocate' | 'graceful-master-takeover-auto'; text: string } | { operation?: undefined; text: string };

export const canMove = (instance: TreeInstance): boolean => isReplica(instance) && instance.IsLastCheckValid === true;

// The instance and its sources, nearest first; a ring is followed once.
function chainOf(instance: TreeInstance, all: ReadonlyMap<string, TreeInstance>): TreeInstance[] {
  const chain: TreeInstance[] = [];
  for (let at: TreeInstance | undefined = instance; at && !chain.includes(at); at = all.get(nameOf(at.MasterKey))) chain.push(at);
  return chain;
}

function dropOf(moved: TreeInstance, target: TreeInstance, all: ReadonlyMap<string, TreeInstance>): Drop {
  const chain = chainOf(target, all);
  if (target === moved) return { text: 'Being moved' };
  if (chain.some((each) => each.fence && !isReplica(each))) return { text: 'No: an old master, or below one' };
  if (!target.IsLastCheckValid) return { text: 'No: it is unreachable' };
  if (nameOf(moved.MasterKey) === nameOf(target.Key)) {
    if (isReplica(target)) return { text: 'No: it is already the source' };
    return moved.LogBinEnabled ? { operation: 'graceful-master-takeover-auto', text: 'Switch over' } : { text: 'No switchover: the replica has log_bin off' };
  }
  if (chain.includes(moved)) return { text: 'No: it replicates from the moved server' };
  if (!target.LogBinEnabled) return { text: 'No: log_bin is off' };
  if (isReplica(target) && !target.LogReplicationUpdatesEnabled) return { text: 'No: log_replica_updates is off' };
  return { operation: 'relocate', text: 'Move below this server' };
}

// By the target's name; empty when the instance is gone or cannot be moved.
export function dropsFor(name: string, instances: TreeInstance[]): ReadonlyMap<string, Drop> {
  const all = new Map(instances.map((instance) => [nameOf(instance.Key), instance]));
  const moved = all.get(name);
  return new Map(moved && canMove(moved) ? [...all].map(([target, instance]) => [target, dropOf(moved, instance, all)]) : []);
}
