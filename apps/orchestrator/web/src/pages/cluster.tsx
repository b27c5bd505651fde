// One cluster: its live tree, what is wrong, and what would happen if its master failed.
import { useState } from 'preact/hooks';
import type { Page } from '../address.ts';
import type { ClusterInfo, Instance } from '../api_types.ts';
import { worstFirst } from '../findings.ts';
import { go } from '../navigation.ts';
import { Field, FoldedAction, Permitted } from '../parts/action_form.tsx';
import { ExplanationDetails } from '../parts/explanation_view.tsx';
import { FindingCard } from '../parts/finding_card.tsx';
import { HooksPreview } from '../parts/hooks_preview.tsx';
import { InstanceDrawer } from '../parts/instance_drawer.tsx';
import { OpenRecoveries } from '../parts/open_recoveries.tsx';
import { Checkbox, Heading, Loaded, ViewSwitch } from '../parts/page_parts.tsx';
import { preference } from '../preferences.ts';
import { useResource } from '../resource.ts';
import { clusterAddress, clusterTitle, count, nameOf } from '../text.ts';
import { anonymised } from '../topology/anonymise.ts';
import { InstanceTable, PoolTables } from '../topology/table_view.tsx';
import { TopologyTree } from '../topology/tree_view.tsx';

type Address = Extract<Page, { name: 'cluster' }>;
type View = 'tree' | 'table' | 'pools';

const colouring = preference('colouring', ['state', 'data-centre']);

// By alias where there is one: the name changes with each failover.
function recoveriesAddress({ ClusterAlias: alias, ClusterName: name }: ClusterInfo): string {
  return alias && alias !== name ? `audit-recovery/alias/${encodeURIComponent(alias)}` : `audit-recovery/cluster/${encodeURIComponent(name)}`;
}

function ClusterActions({ cluster }: { cluster: ClusterInfo }) {
  const name = cluster.ClusterName;
  return (
    <details class="panel">
      <summary>Change the cluster</summary>
      <Permitted>
        <FoldedAction
          title="Set its alias"
          effect="Its master is published under the new alias. A cluster that has this alias now loses it, with its keys and its recovery filters."
          path="/clusters/{clusterName}/set-alias"
          values={{ clusterName: name }}
          label="Set"
          confirm={clusterTitle(cluster)}
          onDone={({ alias = '' }) => go(clusterAddress({ ...cluster, ClusterAlias: alias }))}
        >
          <Field name="alias" label="New alias" />
        </FoldedAction>
        <FoldedAction
          title="Force a failover"
          effect={`${name} is replaced even if it is well: its clients lose their sessions.`}
          preview={<HooksPreview failed="master" />}
          path="/clusters/{clusterHint}/fail-over"
          values={{ clusterHint: name }}
          label="Fail over"
          confirm={name}
          onDone={() => go('audit-recovery')}
        />
      </Permitted>
    </details>
  );
}

function Instances({ instances, view, first }: { instances: Instance[]; view: View; first: string }) {
  const annotations = new Map(useResource('/annotations').value?.map((each) => [nameOf(each.key), each]));
  const [selected, setSelected] = useState(first);
  const instance = instances.find((each) => nameOf(each.Key) === selected);
  const close = () => {
    document.querySelector<HTMLElement>(`[data-name="${CSS.escape(selected)}"]`)?.focus();
    setSelected('');
  };
  return (
    <div class={instance ? 'with-drawer' : ''}>
      {view === 'tree' && <TopologyTree instances={instances} colouring={colouring.value} selected={selected} onSelect={setSelected} />}
      {view === 'table' && <InstanceTable instances={instances} onSelect={setSelected} />}
      {view === 'pools' && <PoolTables instances={instances} annotations={annotations} onSelect={setSelected} />}
      {instance && <InstanceDrawer key={selected} instance={instance} annotation={annotations.get(selected)} onClose={close} />}
    </div>
  );
}

function Troubles({ clusterName }: { clusterName: string }) {
  const findings = useResource('/findings').value ?? [];
  return (
    <>
      <OpenRecoveries clusterName={clusterName} />
      {worstFirst(findings.filter((finding) => finding.ClusterDetails.ClusterName === clusterName)).map((finding) => (
        <FindingCard key={nameOf(finding.AnalyzedInstanceKey)} finding={finding} />
      ))}
    </>
  );
}

export function ClusterPage({ at }: { at: Address }) {
  const info = useResource('/clusters/{clusterHint}', { clusterHint: at.hint }).value;
  const instances = useResource('/clusters/{clusterHint}/instances', { clusterHint: at.hint });
  const [view, setView] = useState<View>(at.view ?? 'tree');
  // Sentences of the server hold names, so an anonymous page has the tree alone.
  const [isAnonymous, setAnonymous] = useState(false);
  const cluster = isAnonymous ? undefined : info;
  return (
    <>
      <Heading title={isAnonymous ? 'Cluster' : cluster ? clusterTitle(cluster) : at.hint}>
        {cluster && (
          <nav class="toolbar" aria-label="Past of the cluster">
            <span class="quiet">{count(cluster.CountInstances, 'instance')}</span>
            <a href={`cluster-history/${encodeURIComponent(at.hint)}`}>History</a>
            <a href={recoveriesAddress(cluster)}>Its recoveries</a>
            <a href={`audit?cluster=${encodeURIComponent(clusterTitle(cluster))}`}>Its audit</a>
          </nav>
        )}
      </Heading>
      {cluster && <Troubles clusterName={cluster.ClusterName} />}
      <div class="toolbar">
        {!isAnonymous && <ViewSwitch<View> views={['tree', 'table', 'pools']} current={view} onChange={setView} />}
        <Checkbox label="Colour by data centre" isOn={colouring.value === 'data-centre'} onChange={(isOn) => (colouring.value = isOn ? 'data-centre' : 'state')} />
        <Checkbox label="Anonymise" isOn={isAnonymous} onChange={setAnonymous} />
      </div>
      <Loaded from={instances}>
        {(all) => (isAnonymous ? <TopologyTree instances={anonymised(all)} colouring={colouring.value} /> : <Instances instances={all} view={view} first={at.selected ?? ''} />)}
      </Loaded>
      {cluster && <ExplanationDetails cluster={cluster.ClusterName} title="What a recovery would do" />}
      {cluster && <ClusterActions cluster={cluster} />}
    </>
  );
}
