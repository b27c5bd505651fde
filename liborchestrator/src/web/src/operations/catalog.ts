// The operations that the pages offer. Source of the names, apart from the drains: topology/operations/table.hpp.
import type { Instance } from '../api_types.ts';
import { nameOf, words } from '../text.ts';
import { hasSource, isReplica } from '../topology/instance_state.ts';

export interface Entry {
  label: string;
  group?: string; // of the drawer; without one, the operation is offered elsewhere
  value?: { label: string; isRequired: boolean };
  only?: (instance: Instance) => boolean;
  effect?: 'reads' | 'irreversible';
}

const required = (label: string) => ({ label, isRequired: true });
const optional = (label: string) => ({ label, isRequired: false });
const isErrant = (instance: Instance): boolean => instance.GtidErrant !== '';
const threads = { group: 'Start or stop replication', only: hasSource };
const settings = { group: 'Change how it replicates', only: isReplica };
const source = { group: 'Disconnect it from its source', only: isReplica };
const place = { group: 'Rearrange the topology', only: isReplica };
const below = { ...place, only: (instance: Instance) => (instance.Replicas ?? []).length > 0 };
const writes = { group: 'Allow or stop writes' };
const durability = { group: 'Change semi-sync' };
const repair = { group: 'Repair it' };
const outside = { group: 'Replicate from outside the cluster', only: (instance: Instance) => instance.ClusterName === nameOf(instance.Key) };
const upkeep = { group: 'Routine work' };
const inspect = { group: 'Look without changing anything', effect: 'reads' } as const;

export const catalog = {
  relocate: { label: 'Move' },
  'graceful-master-takeover-auto': { label: 'Switch over' },
  'switch-site': { label: 'Change the site' },
  drain: { label: 'Drain' },
  undrain: { label: 'Undrain' },
  rejoin: { label: 'Rejoin' },
  'start-replica': { ...threads, label: 'Start replication' },
  'stop-replica': { ...threads, label: 'Stop replication' },
  'stop-replica-nice': { ...threads, label: 'Stop after applying the relay log' },
  'restart-replica': { ...threads, label: 'Restart replication' },
  'set-read-only': { ...writes, label: 'Make read-only' },
  'set-writeable': { ...writes, label: 'Make writable' },
  rebuild: { ...repair, label: 'Rebuild', effect: 'irreversible' },
  repair: { ...repair, label: 'Repair' },
  'skip-query': { ...repair, only: hasSource, label: 'Skip the failed transaction', effect: 'irreversible' },
  repoint: { ...repair, only: isReplica, label: 'Set the same source again' },
  rematch: { ...repair, only: isReplica, label: 'Find the position by Pseudo-GTID' },
  'gtid-errant-inject-empty': { ...repair, label: 'Fix errant GTIDs with empty transactions', only: isErrant, effect: 'irreversible' },
  'gtid-errant-reset-master': { ...repair, label: 'Fix errant GTIDs by deleting the binary logs', only: isErrant, effect: 'irreversible' },
  'move-up': { ...place, label: 'Move one level up' },
  'take-siblings': { ...place, label: 'Move its siblings below it' },
  'take-master': { ...place, label: 'Swap with its intermediate master' },
  'make-local-master': { ...place, label: 'Take its siblings and move up' },
  'make-co-master': { ...place, label: 'Make it a co-master' },
  'move-up-replicas': { ...below, label: 'Move its replicas one level up' },
  'regroup-replicas': { ...below, label: 'Regroup its replicas' },
  'enable-semi-sync-replica': { ...durability, only: isReplica, label: 'Enable semi-sync as a replica' },
  'disable-semi-sync-replica': { ...durability, only: isReplica, label: 'Disable semi-sync as a replica' },
  'enable-semi-sync-master': { ...durability, label: 'Enable semi-sync as a master' },
  'disable-semi-sync-master': { ...durability, label: 'Disable semi-sync as a master' },
  'delay-replication': { ...settings, label: 'Set the replication delay', value: required('Delay in seconds') },
  'enable-gtid': { ...settings, label: 'Replicate by GTID' },
  'disable-gtid': { ...settings, label: 'Replicate by file and position' },
  'change-master-credentials': { ...settings, label: 'Set the replication account' },
  'detach-replica-master-host': { ...source, label: 'Detach from the source' },
  'reattach-replica-master-host': { ...source, label: 'Reattach to the source' },
  'reset-replica': { ...source, label: 'Remove the replication settings', effect: 'irreversible' },
  'flush-binary-logs': { ...upkeep, label: 'Flush the binary logs', value: optional('Until this log (optional)') },
  'purge-binary-logs': { ...upkeep, label: 'Purge binary logs', value: required('Before this log, or “latest”'), effect: 'irreversible' },
  'set-source': { ...outside, label: 'Replicate from an outside source', value: required('Source as HOST:PORT') },
  'set-standby-source': { ...outside, label: 'Make the cluster a standby', value: required('Source as HOST:PORT'), effect: 'irreversible' },
  'remove-source': { ...outside, label: 'Remove the outside source' },
  promote: { ...outside, label: 'Promote the standby', effect: 'irreversible' },
  'rehearse-rescue': { ...upkeep, label: 'Rehearse a rescue' },
  'kill-query': { ...upkeep, label: 'Kill a query', value: required('Process ID') },
  'locate-gtid-errant': { ...inspect, label: 'Locate errant transactions', only: isErrant },
  'get-candidate-replica': { ...inspect, label: 'Show its best replica', only: below.only },
  'master-pos-wait': { ...inspect, label: 'Wait for a position', only: isReplica, value: optional('FILE:POSITION (optional)') },
  'master-equivalent': { ...inspect, label: 'Show equivalent coordinates', only: below.only, value: required('FILE:POSITION') },
  'restart-replica-statements': { ...inspect, label: 'Show the statements that restart replication', only: isReplica },
  'last-executed-relay-entry': { ...inspect, label: 'Show the last applied event', only: isReplica },
  'last-pseudo-gtid': { ...inspect, label: 'Show the last Pseudo-GTID marker' },
  'find-binlog-entry': { ...inspect, label: 'Find a binary log event', value: required('Text') },
} satisfies Record<string, Entry>;

export type OperationName = keyof typeof catalog;
export const entryOf = (name: OperationName): Entry => catalog[name];
export const isOperation = (name: string): name is OperationName => Object.hasOwn(catalog, name);
export const labelOf = (name: string): string => (isOperation(name) ? catalog[name].label : words(name));
