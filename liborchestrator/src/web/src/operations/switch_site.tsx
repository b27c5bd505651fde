// Moves the writes to a standby of the same group. Each step is an operation that proves its own conditions.
import type { ClusterInfo, Key } from '../api_types.ts';
import { Field, FoldedAction } from '../parts/action_form.tsx';
import { messageOf } from '../server.ts';
import { clusterTitle, nameOf } from '../text.ts';
import { send } from './use_operation.ts';

async function switchSite(primary: Key, standby: Key, source: string): Promise<string> {
  const promote = (instance: Key, body: object = {}) => send({ operation: 'promote', instance }, body);
  // Only the writable primary may be in the way.
  await promote(standby, { dryRun: true, acceptDataLoss: true, allow: 'second-writer' });
  try {
    await send({ operation: 'set-standby-source', instance: primary, options: { value: source } }, {});
    return (await promote(standby)).message;
  } catch (error) {
    // Refused if the primary has not been closed, or if the standby may take writes after all.
    const outcome = await promote(primary).then(({ message }) => message, () => 'See the status of both clusters');
    throw new Error(`${messageOf(error)}. ${outcome}`, { cause: error });
  }
}

export function SwitchSite({ cluster, primary, standby }: { cluster: ClusterInfo; primary: Key; standby: Key }) {
  return (
    <FoldedAction
      title={`Change the site to ${nameOf(standby)}`}
      effect="This cluster becomes a read-only standby, and its standby is promoted. No row is lost. If the standby has its own group, use the command switch-site."
      label="Change the site"
      confirm={clusterTitle(cluster)}
      perform={({ source = '' }) => switchSite(primary, standby, source)}
    >
      <Field name="source" label="Address of the new primary" initial={nameOf(standby)} />
    </FoldedAction>
  );
}
