// The running and recent operations of all users on a cluster.
import { ActionForm, useMayChange } from '../parts/action_form.tsx';
import { Host, Time } from '../parts/page_parts.tsx';
import { Table } from '../parts/table.tsx';
import { useResource } from '../resource.ts';
import { nameOf } from '../text.ts';
import type { ShownInstance } from '../topology/instance_state.ts';
import { labelOf } from './catalog.ts';
import { Steps } from './operation_dialog.tsx';

const latestSteps = 4;

function AbortForm({ id }: { id: string }) {
  return useMayChange() && id ? <ActionForm path="/operation/{operationId}/abort" values={{ operationId: id }} label="Abort" /> : null;
}

export function RunningOperations({ instances }: { instances: ShownInstance[] }) {
  return (
    <>
      {instances.map(({ Key: key, running }) => running && (
        <div key={nameOf(key)} class="panel running">
          <h2>{labelOf(running.Operation)}: <Host of={key} /></h2>
          <Steps steps={running.Steps.slice(-latestSteps)} isRunning />
          <AbortForm id={running.Id} />
        </div>
      ))}
    </>
  );
}

// A group that still has nodes of release 0.7 keeps none, and the list is left out.
export function RecentOperations({ cluster }: { cluster: string }) {
  const operations = useResource('/operation-history', { cluster }).value ?? [];
  if (operations.length === 0) return null;
  return (
    <details>
      <summary>Recent operations</summary>
      <Table
        rows={operations}
        keyOf={(each) => each.id}
        columns={{
          Time: (each) => <Time at={each.begunAt} />,
          Operation: (each) => labelOf(each.name),
          Server: (each) => <Host of={each.key} />,
          Who: (each) => each.requestedBy,
          State: (each) => each.state,
          Message: (each) => each.message,
          Id: (each) => <span class="host">{each.id}</span>,
        }}
      />
    </details>
  );
}
