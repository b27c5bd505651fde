// What can be done to a whole cluster.
import { useState } from 'preact/hooks';
import type { ClusterInfo, Instance } from '../api_types.ts';
import { go } from '../navigation.ts';
import { OperationButton } from '../operations/operation_dialog.tsx';
import { useResource } from '../resource.ts';
import { clusterAddress, clusterTitle, nameOf } from '../text.ts';
import { Field, FoldedAction, Permitted, Select } from './action_form.tsx';
import { HooksPreview } from './hooks_preview.tsx';
import { Message } from './page_parts.tsx';
import { useOverrides, useSuccessor } from './recover_form.tsx';

function SetAlias({ cluster }: { cluster: ClusterInfo }) {
  const [alias, setAlias] = useState('');
  const clusters = useResource('/clusters');
  const holder = clusters.value?.find((each) => each.ClusterAlias === alias && each.ClusterName !== cluster.ClusterName);
  return (
    <FoldedAction
      title="Set its alias"
      effect="The master is published under the new alias, and recovery filters match the new alias."
      path="/clusters/{clusterName}/set-alias"
      values={{ clusterName: cluster.ClusterName }}
      label={holder ? 'Take the alias' : 'Set'}
      confirm={clusterTitle(cluster)}
      isDisabled={!clusters.value || Boolean(clusters.error)}
      onDone={() => go(clusterAddress({ ...cluster, ClusterAlias: alias }))}
    >
      <label>
        New alias
        <input name="alias" required onInput={(event) => setAlias(event.currentTarget.value.trim())} />
      </label>
      {holder && (
        <Message level="critical">
          The cluster of {holder.ClusterName} has the alias {alias} and will lose it, with its keys and its recovery filters. Its clients will be sent to {cluster.ClusterName}.
        </Message>
      )}
    </FoldedAction>
  );
}

function Switchover({ master, instances }: { master: Instance; instances: Instance[] }) {
  const { chosen, field } = useSuccessor(instances.filter((each) => nameOf(each.MasterKey) === nameOf(master.Key)).map((each) => each.Key));
  return (
    <details>
      <summary>Switch over</summary>
      <p class="quiet">A replica becomes the master without losing a transaction, and {nameOf(master.Key)} replicates from it.</p>
      <div class="action">
        {field}
        <OperationButton operation="graceful-master-takeover-auto" instance={master.Key} {...(chosen && { destination: chosen })} />
      </div>
    </details>
  );
}

function Pause({ cluster }: { cluster: ClusterInfo }) {
  return (
    <FoldedAction title="Pause automatic recovery" effect="No server is changed. Until the pause ends, a dead master is not replaced and nothing is repaired." path="/clusters/{clusterHint}/pause" values={{ clusterHint: cluster.ClusterName }} label="Pause">
      <Field name="reason" label="Reason" />
      <Select name="duration" label="For" options={['10m', '1h', '8h', '1d']} />
    </FoldedAction>
  );
}

function ForceFailover({ master, instances }: { master: string; instances: Instance[] }) {
  const { flags, fields } = useOverrides();
  const { chosen, field } = useSuccessor(instances.filter((each) => nameOf(each.MasterKey) === master).map((each) => each.Key));
  return (
    <FoldedAction
      title="Force a failover"
      effect={`${master} is replaced even if it is healthy, and its clients are disconnected. For a planned change, switch over instead.`}
      preview={<HooksPreview failed="master" />}
      path={chosen ? '/clusters/{clusterHint}/take-over' : '/clusters/{clusterHint}/fail-over'}
      values={{ clusterHint: master }}
      bodyOf={() => ({ ...flags, ...(chosen && { designatedHost: chosen.Hostname, designatedPort: String(chosen.Port) }) })}
      label="Fail over"
      confirm={master}
      onDone={() => go('audit-recovery')}
    >
      {field}
      {fields}
    </FoldedAction>
  );
}

export function ClusterActions({ cluster, instances }: { cluster: ClusterInfo; instances: Instance[] }) {
  const master = instances.find((each) => nameOf(each.Key) === cluster.ClusterName);
  return (
    <details class="panel">
      <summary>Change the cluster</summary>
      <Permitted>
        {master && <Switchover master={master} instances={instances} />}
        <Pause cluster={cluster} />
        <SetAlias cluster={cluster} />
        <ForceFailover key={cluster.ClusterName} master={cluster.ClusterName} instances={instances} />
      </Permitted>
    </details>
  );
}
