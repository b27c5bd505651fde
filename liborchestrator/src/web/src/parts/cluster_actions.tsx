// What can be done to a whole cluster.
import { useState } from 'preact/hooks';
import type { ClusterInfo, Instance, Key } from '../api_types.ts';
import { shortName } from '../display.ts';
import { isPaused, serversToRecover, type Health } from '../health.ts';
import { go } from '../navigation.ts';
import { openOperation, OperationButton } from '../operations/operation_dialog.tsx';
import { masterAndReplicas } from '../operations/use_operation.ts';
import { useResource } from '../resource.ts';
import { clusterAddress, clusterTitle, nameOf } from '../text.ts';
import { ActionForm, Field, fieldsOf, FoldedAction, Select, useMayChange } from './action_form.tsx';
import { Dialog, DialogButton } from './dialog.tsx';
import { HooksPreview } from './hooks_preview.tsx';
import { Message } from './page_parts.tsx';
import { RecoverDialog, useOverrides, useSuccessor } from './recover_form.tsx';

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

function PauseDialog({ cluster }: { cluster: ClusterInfo }) {
  return (
    <Dialog title={`Pause automatic recovery of ${clusterTitle(cluster)}`}>
      <p>No server is changed. Until the pause ends, a dead master is not replaced and nothing is repaired.</p>
      <ActionForm path="/clusters/{clusterHint}/pause" values={{ clusterHint: clusterTitle(cluster) }} label="Pause">
        <Field name="reason" label="Reason" />
        <Select name="duration" label="For" options={['10m', '1h', '8h', '1d']} />
      </ActionForm>
    </Dialog>
  );
}

function SwitchSite({ master, standby }: { master: Key; standby: string }) {
  return (
    <details>
      <summary>Change the site to {standby}</summary>
      <p class="quiet">This cluster becomes a read-only standby of {standby}, which takes the writes. No row is lost. Without an address, it replicates from the one that was used last, or else from the master of {standby}.</p>
      <form
        class="action"
        onSubmit={(event) => {
          event.preventDefault();
          const { value } = fieldsOf(event.currentTarget);
          openOperation({ operation: 'switch-site', instance: master, ...(value && { options: { value } }) });
        }}
      >
        <Field name="value" label="Address of the new primary (optional)" isOptional />
        <button type="submit">Dry run</button>
      </form>
    </details>
  );
}

function ForceFailover({ master, candidates }: { master: string; candidates: Key[] }) {
  const { flags, fields } = useOverrides();
  const { chosen, field } = useSuccessor(candidates);
  const current = useResource('/clusters/{clusterHint}', { clusterHint: master }).value?.ClusterName;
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
      isDisabled={current !== master}
      onDone={() => go('audit-recovery')}
    >
      {field}
      {fields}
      {current && current !== master && <Message level="warning">The master has changed to {current}.</Message>}
    </FoldedAction>
  );
}

// Shown wherever the problems of the cluster are.
export function UrgentActions({ health }: { health: Health }) {
  const failed = serversToRecover(health);
  if (!useMayChange()) return null;
  return (
    <>
      {failed.map((key) => (
        <DialogButton key={nameOf(key)} label={failed.length > 1 ? `Recover ${shortName(nameOf(key))}` : 'Recover'} look="urgent">
          <RecoverDialog failed={key} />
        </DialogButton>
      ))}
      {isPaused(health) && <ActionForm path="/clusters/{clusterHint}/resume" values={{ clusterHint: health.cluster.ClusterName }} label="Resume" />}
    </>
  );
}

export function ClusterActions({ cluster, health, instances }: { cluster: ClusterInfo; health: Health | undefined; instances: Instance[] }) {
  const { master, replicas: candidates } = masterAndReplicas(cluster, instances);
  const verdict = health?.readiness?.Health;
  const standby = !verdict?.Source?.IsStandby && verdict?.OtherSite?.IsStandby ? verdict.OtherSite : undefined;
  if (!useMayChange()) return null;
  return (
    <div class="cluster-actions">
      {health && <UrgentActions health={health} />}
      {master?.IsLastCheckValid && candidates.length > 0 && <OperationButton operation="graceful-master-takeover-auto" instance={master.Key} candidates={candidates} />}
      {!(health && isPaused(health)) && <DialogButton label="Pause"><PauseDialog cluster={cluster} /></DialogButton>}
      <DialogButton label="More">
        <Dialog title={`Change ${clusterTitle(cluster)}`}>
          <section>
            <SetAlias cluster={cluster} />
            {master && standby && <SwitchSite master={master.Key} standby={standby.Alias} />}
            <ForceFailover master={cluster.ClusterName} candidates={candidates} />
          </section>
        </Dialog>
      </DialogButton>
    </div>
  );
}
