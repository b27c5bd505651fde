// One cluster: its problems, its live tree, and what would happen if its master failed.
import { useContext, useMemo, useState } from 'preact/hooks';
import type { Page } from '../address.ts';
import type { Instance } from '../api_types.ts';
import { shortName } from '../display.ts';
import { RunningOperations } from '../operations/running_operations.tsx';
import { useMove } from '../operations/use_move.ts';
import { useMayChange } from '../parts/action_form.tsx';
import { ClusterActions } from '../parts/cluster_actions.tsx';
import { ClusterProblems } from '../parts/cluster_problems.tsx';
import { ExplanationDetails } from '../parts/explanation_view.tsx';
import { InstanceDrawer } from '../parts/instance_drawer.tsx';
import { OpenRecoveries } from '../parts/open_recoveries.tsx';
import { Checkbox, Heading, Loaded, ViewSwitch } from '../parts/page_parts.tsx';
import { PresentState, ReadinessFacts, Weaknesses } from '../parts/readiness_view.tsx';
import { WhatIf } from '../parts/what_if.tsx';
import { preference } from '../preferences.ts';
import { useResource } from '../resource.ts';
import { clusterTitle, count, nameOf, recoveriesAddress } from '../text.ts';
import { anonymised } from '../topology/anonymise.ts';
import type { ShownInstance } from '../topology/instance_state.ts';
import { recordLags } from '../topology/lag_history.ts';
import { InstanceTable, PoolTables } from '../topology/table_view.tsx';
import { TopologyTree } from '../topology/tree_view.tsx';
import { HealthContext } from '../use_health.ts';

type Address = Extract<Page, { name: 'cluster' }>;
type View = 'tree' | 'table' | 'pools' | 'what-if';

const colouring = preference('colouring', ['state', 'data-centre']);
const focusCard = (name: string) => document.querySelector<HTMLElement>(`[data-name="${CSS.escape(name)}"]`)?.focus();

function Instances({ instances, view, first }: { instances: ShownInstance[]; view: View; first: string }) {
  const annotated = useResource('/annotations').value;
  const annotations = useMemo(() => new Map(annotated?.map((each) => [nameOf(each.key), each])), [annotated]);
  const shown = useMemo(() => instances.map((each) => (annotations.get(nameOf(each.Key))?.maintenance ? { ...each, isInMaintenance: true } : each)), [instances, annotations]);
  const [selected, setSelected] = useState(first);
  const move = useMove(shown);
  const mayMove = useMayChange() && view === 'tree';
  const instance = shown.find((each) => nameOf(each.Key) === selected);
  const close = () => {
    focusCard(selected);
    setSelected('');
  };
  const startMove = () => {
    move.pickUp(selected);
    close();
  };
  return (
    <>
      {mayMove && (
        <p class="hint" role="status">
          {move.name ? (
            <>Choose a target for {shortName(move.name)} (arrow keys, Enter), or <button type="button" class="as-link" onClick={() => move.pickUp('')}>cancel</button> (Escape).</>
          ) : (
            'Drag a replica onto another server to move it, or onto its master to switch over. Keyboard: M.'
          )}
        </p>
      )}
      <div class={instance ? 'with-drawer' : ''}>
        {view === 'tree' && <TopologyTree instances={shown} colouring={colouring.value} selected={selected} onSelect={setSelected} move={mayMove ? move : undefined} />}
        {view === 'what-if' && <WhatIf instances={shown} colouring={colouring.value} />}
        {view === 'table' && <InstanceTable instances={shown} onSelect={setSelected} />}
        {view === 'pools' && <PoolTables instances={shown} annotations={annotations} onSelect={setSelected} />}
        {instance && <InstanceDrawer key={selected} instance={instance} all={shown} annotation={annotations.get(selected)} onMove={mayMove ? startMove : undefined} onClose={close} />}
      </div>
    </>
  );
}

// Marks the old masters; without current information, no instance is shown as healthy.
function useShown(instances: Instance[] | undefined, isCurrent: boolean): ShownInstance[] {
  const formerMasters = useResource('/former-masters').value;
  return useMemo(() => {
    if (isCurrent) recordLags(instances ?? []);
    const fences = new Map(formerMasters?.map((former) => [nameOf(former.Key), former.State]));
    return (instances ?? []).map((each) => {
      const fence = fences.get(nameOf(each.Key));
      return !fence && isCurrent ? each : { ...each, fence, ...(!isCurrent && { Problems: ['not_recently_checked'] }) };
    });
  }, [instances, formerMasters, isCurrent]);
}

export function ClusterPage({ at }: { at: Address }) {
  const info = useResource('/clusters/{clusterHint}', { clusterHint: at.hint }).value;
  const instances = useResource('/clusters/{clusterHint}/instances', { clusterHint: at.hint });
  const fleet = useContext(HealthContext);
  const shown = useShown(instances.value, !instances.error && !fleet.error);
  const [view, setView] = useState<View>(at.view ?? 'tree');
  // The server's messages contain names, so an anonymous page has only the tree.
  const [isAnonymous, setAnonymous] = useState(false);
  const cluster = isAnonymous ? undefined : info;
  const health = fleet.value?.find((each) => each.cluster.ClusterName === cluster?.ClusterName);
  return (
    <>
      <Heading title={isAnonymous ? 'Cluster' : cluster ? clusterTitle(cluster) : at.hint}>
        {cluster && (
          <nav class="toolbar" aria-label="Records of the cluster">
            <span class="quiet">{count(cluster.CountInstances, 'server')}</span>
            <a href={`cluster-history/${encodeURIComponent(at.hint)}`}>History</a>
            <a href={recoveriesAddress(cluster)}>Its recoveries</a>
            <a href={`audit?cluster=${encodeURIComponent(clusterTitle(cluster))}`}>Its audit</a>
          </nav>
        )}
      </Heading>
      {health && <PresentState health={health} />}
      {health && <ReadinessFacts health={health} />}
      {health && <ClusterProblems health={health} />}
      {cluster && <OpenRecoveries clusterName={cluster.ClusterName} />}
      <div class="toolbar">
        {!isAnonymous && <ViewSwitch<View> views={['tree', 'table', 'pools', 'what-if']} current={view} onChange={setView} />}
        <Checkbox label="Color by data center" isOn={colouring.value === 'data-centre'} onChange={(isOn) => (colouring.value = isOn ? 'data-centre' : 'state')} />
        <Checkbox label="Anonymize" isOn={isAnonymous} onChange={setAnonymous} />
      </div>
      <Loaded from={instances}>
        {() => (isAnonymous ? <TopologyTree instances={anonymised(shown)} colouring={colouring.value} /> : <Instances instances={shown} view={view} first={at.selected ?? ''} />)}
      </Loaded>
      {cluster && <RunningOperations instances={shown} />}
      {cluster && <ExplanationDetails cluster={cluster.ClusterName} title="What a recovery would do" />}
      {health && <Weaknesses health={health} />}
      {cluster && <ClusterActions cluster={cluster} instances={shown} />}
    </>
  );
}
