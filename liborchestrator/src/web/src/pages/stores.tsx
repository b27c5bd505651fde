// What each key-value store tells clients, beside what it should.
import type { Store } from '../api_types.ts';
import { ActionForm, Permitted } from '../parts/action_form.tsx';
import { Empty, Heading, Loaded, Tag, Time } from '../parts/page_parts.tsx';
import { Table } from '../parts/table.tsx';
import { useResource } from '../resource.ts';

function StoreSection({ store }: { store: Store }) {
  return (
    <section>
      <h2>{store.Store}</h2>
      {store.Error ? (
        <p>
          <Tag level="critical">It cannot be read: {store.Error}</Tag>
        </p>
      ) : (
        <Table
          rows={store.Clusters.toSorted((one, other) => Number(one.IsInStep) - Number(other.IsInStep))}
          keyOf={(row) => row.Key}
          columns={{
            Cluster: (row) => <a href={`cluster/alias/${encodeURIComponent(row.ClusterAlias)}`}>{row.ClusterAlias}</a>,
            Key: (row) => (row.IsFormer ? `${row.Key} (former)` : row.Key),
            Published: (row) => <span class="host">{row.Value || 'nothing'}</span>,
            Master: (row) => <span class="host">{row.Master || 'none answers'}</span>,
            Epoch: (row) => row.Epoch,
            State: (row) => <Tag level={row.IsInStep ? 'ok' : 'critical'}>{row.IsInStep ? 'in sync' : 'not in sync'}</Tag>,
          }}
        />
      )}
      {store.LastError && (
        <p class="quiet">
          Last error, <Time at={store.LastErrorTimestamp} />: {store.LastError}
        </p>
      )}
    </section>
  );
}

export function StoresPage() {
  const stores = useResource('/stores');
  return (
    <>
      <Heading title="Key-value stores" />
      <Loaded from={stores}>
        {(all) =>
          all.length === 0 ? (
            <Empty>
              None is configured. Set <code>ConsulAddress</code>, <code>EtcdAddresses</code> or <code>ZkAddress</code>.
            </Empty>
          ) : (
            <>
              {all.map((store) => (
                <StoreSection key={store.Store} store={store} />
              ))}
              <Permitted>
                <ActionForm path="/stores/publish" label="Publish all masters now" success="All masters are published" />
              </Permitted>
            </>
          )
        }
      </Loaded>
    </>
  );
}
