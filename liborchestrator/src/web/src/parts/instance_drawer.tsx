// All that is known of one instance, beside the tree.
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Annotation, Instance } from '../api_types.ts';
import { duration, nameOf } from '../text.ts';
import { errorOf, gtidOf, hasSource, isReplica, lagOf, stateOf, valuesOf, type ShownInstance } from '../topology/instance_state.ts';
import { InstanceActions } from './instance_actions.tsx';
import { LagCurve } from './lag_curve.tsx';
import { Facts, Message, Tag, Time, type Fact } from './page_parts.tsx';

const yes = (value: boolean): string => (value ? 'yes' : 'no');
const thread = (state: number): string => (state === 1 ? 'running' : state === 0 ? 'stopped' : state < 0 ? 'none' : 'connecting');

function replicationFacts(instance: Instance): Fact[] {
  if (!hasSource(instance)) return [['Replicates from', 'no source']];
  return [
    ['Replicates from', nameOf(instance.MasterKey)],
    ['Lag', lagOf(instance) || 'not known'],
    ['IO thread', thread(instance.ReplicationIOThreadState)],
    ['IO error', instance.LastIOError],
    ['SQL thread', thread(instance.ReplicationSQLThreadState)],
    ['SQL error', instance.LastSQLError],
    ['Delay', instance.SQLDelay > 0 ? `${instance.SQLDelay} s` : ''],
  ];
}

function groups(instance: Instance, annotation: Annotation | undefined): [string, Fact[]][] {
  const log = instance.SelfBinlogCoordinates;
  return [
    [
      'Server',
      [
        ['Version', instance.Version],
        ['Mode', valuesOf(instance).Mode],
        ['Up for', duration(instance.Uptime * 1000)],
        ['Data center', instance.DataCenter],
        ['Last seen', <Time at={instance.LastSeenTimestamp} />],
        ['Last check', instance.LastCheckError],
        ['Probe warnings', (instance.ProbeWarnings ?? []).join('; ')],
      ],
    ],
    ['Replication', replicationFacts(instance)],
    [
      'Binary log',
      [
        ['Replicates by', isReplica(instance) ? gtidOf(instance) || 'file and position' : ''],
        ['Executed', instance.ExecutedGtidSet],
        ['Errant GTID', instance.GtidErrant],
        ['Log', instance.LogBinEnabled ? `${instance.Binlog_format}, at ${log.LogFile}:${log.LogPos}` : 'off'],
      ],
    ],
    [
      'Semi-sync',
      [
        ['As master', instance.SemiSyncMasterStatus ? `active, waits for ${instance.SemiSyncMasterWaitForReplicaCount} of ${instance.SemiSyncMasterClients}` : yes(false)],
        ['As replica', yes(instance.SemiSyncReplicaStatus)],
      ],
    ],
    [
      'Annotations',
      [
        ['Promotion rule', instance.PromotionRule],
        ['Downtime', instance.IsDowntimed ? `${instance.DowntimeReason} (${instance.DowntimeOwner})` : 'none'],
        ['Downtime until', instance.IsDowntimed ? <Time at={instance.DowntimeEndTimestamp} /> : ''],
        ['Maintenance', annotation?.maintenance ?? ''],
        ['Tags', annotation?.tags.join(', ') ?? ''],
        ['Pools', annotation?.pools.join(', ') ?? ''],
      ],
    ],
  ];
}

// Every attribute as the server writes it, for what has no place above.
function AllAttributes({ instance }: { instance: Instance }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>All attributes</summary>
      {isOpen && (
        <Facts facts={Object.entries(instance).map(([name, value]) => [name, typeof value === 'string' ? value : JSON.stringify(value)])} />
      )}
    </details>
  );
}

interface Props {
  instance: ShownInstance;
  all: Instance[]; // of its cluster
  annotation: Annotation | undefined;
  onMove: (() => void) | undefined;
  onClose: () => void;
}

export function InstanceDrawer({ instance, all, annotation, onMove, onClose }: Props) {
  const name = nameOf(instance.Key);
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => heading.current?.focus(), [name]);
  const state = stateOf(instance);
  return (
    <aside class="drawer" aria-label={`Instance ${name}`} onKeyDown={(event) => event.key === 'Escape' && onClose()}>
      <header>
        <h2 tabIndex={-1} ref={heading}>{name}</h2>
        <button type="button" class="plain" aria-label="Close" onClick={onClose}>✕</button>
      </header>
      <p>
        <Tag level={state.level}>{instance.fence && 'old master, '}{state.text}</Tag>
      </p>
      {errorOf(instance) && <Message level="warning">{errorOf(instance)}</Message>}
      <section>
        <h3>Actions</h3>
        <InstanceActions instance={instance} all={all} annotation={annotation} onMove={onMove} />
      </section>
      {groups(instance, annotation).map(([title, facts]) => (
        <section key={title}>
          <h3>{title}</h3>
          <Facts facts={facts} />
          {title === 'Replication' && isReplica(instance) && <LagCurve instance={instance} />}
        </section>
      ))}
      <AllAttributes instance={instance} />
    </aside>
  );
}
