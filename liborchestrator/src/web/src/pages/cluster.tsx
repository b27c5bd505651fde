// One cluster: its worst problem, its live tree, and the daily actions.
import { useContext, useMemo, useState } from 'preact/hooks';
import type { Page } from '../address.ts';
import type { Instance, MemberStatus } from '../api_types.ts';
import { shortName } from '../display.ts';
import { RecentOperations, RunningOperations } from '../operations/running_operations.tsx';
import { useMove } from '../operations/use_move.ts';
import { useMayChange } from '../parts/action_form.tsx';
import { ClusterActions } from '../parts/cluster_actions.tsx';
import { Banner, OtherProblems } from '../parts/cluster_problems.tsx';
import { ExplanationDetails } from '../parts/explanation_view.tsx';
import { Findings } from '../parts/finding_card.tsx';
import { InstanceDrawer } from '../parts/instance_drawer.tsx';
import { OpenRecoveries } from '../parts/open_recoveries.tsx';
import { Checkbox, Heading, Loaded, ViewSwitch } from '../parts/page_parts.tsx';
import { ReadinessFacts, Weaknesses } from '../parts/readiness_view.tsx';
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
      <div class={instance ? 'with-drawer' : ''}>
        {view === 'tree' && <TopologyTree instances={shown} colouring={colouring.value} selected={selected} onSelect={setSelected} move={mayMove ? move : undefined} />}
        {view === 'what-if' && <WhatIf instances={shown} colouring={colouring.value} />}
        {view === 'table' && <InstanceTable instances={shown} onSelect={setSelected} />}
        {view === 'pools' && <PoolTables instances={shown} annotations={annotations} onSelect={setSelected} />}
        {instance && <InstanceDrawer key={selected} instance={instance} all={shown} annotation={annotations.get(selected)} onMove={mayMove ? startMove : undefined} onClose={close} />}
      </div>
      {mayMove && (
        <p class={move.name ? 'hint moving' : 'hint'} role="status">
          {move.name ? (
            <>Choose a target for {shortName(move.name)} (arrow keys, Enter), or <button type="button" class="as-link" onClick={() => move.pickUp('')}>cancel</button> (Escape).</>
          ) : (
            'Drag a replica onto another server to move it, or onto its master to switch over. Keyboard: M.'
          )}
        </p>
      )}
    </>
  );
}

// Adds what the verdict and the running operations say. Without current information, no instance is shown as healthy.
function useShown(instances: Instance[] | undefined, members: MemberStatus[] | undefined, isCurrent: boolean): ShownInstance[] {
  const formerMasters = useResource('/former-masters').value;
  const operations = useResource('/operations').value;
  useMemo(() => isCurrent && recordLags(instances ?? []), [instances, isCurrent]);
  return useMemo(() => {
    const fences = new Map(formerMasters?.map((each) => [nameOf(each.Key), each.State]));
    const states = new Map(members?.filter((each) => each.State !== 'ok').map((each) => [nameOf(each.Key), each.State]));
    const fed = members?.find((each) => each.Role === 'master' && each.MasterKey !== null);
    const work = new Map(operations?.map((each) => [nameOf(each.Key), each]));
    const sources = new Set(instances?.filter((each) => each.SemiSyncMasterEnabled).map((each) => nameOf(each.Key)));
    return (instances ?? []).map((each) => {
      const name = nameOf(each.Key);
      const [fence, memberState, running] = [fences.get(name), states.get(name), work.get(name)];
      if (!isCurrent) return { ...each, fence, memberState: 'unknown' };
      const hasSemiSyncSource = each.SemiSyncReplicaStatus && sources.has(nameOf(each.MasterKey));
      if (fed && nameOf(fed.Key) === name && !each.IsCoMaster) return { ...each, fence, memberState, running, outside: fed };
      // An instance that keeps its identity is not drawn again.
      return fence || memberState || running || hasSemiSyncSource ? { ...each, fence, memberState, running, hasSemiSyncSource } : each;
    });
  }, [instances, formerMasters, members, operations, isCurrent]);
}

export function ClusterPage({ at }: { at: Address }) {
  const info = useResource('/clusters/{clusterHint}', { clusterHint: at.hint }).value;
  const instances = useResource('/clusters/{clusterHint}/instances', { clusterHint: at.hint });
  const fleet = useContext(HealthContext);
  const known = fleet.value?.find((each) => each.cluster.ClusterName === info?.ClusterName);
  const shown = useShown(instances.value, known?.readiness?.Health?.Members, !instances.error && !fleet.error);
  const [view, setView] = useState<View>(at.view ?? 'tree');
  // The server's messages contain names, so an anonymous page has only the tree.
  const [isAnonymous, setAnonymous] = useState(false);
  const cluster = isAnonymous ? undefined : info;
  const health = isAnonymous ? undefined : known;
  return (
    <>
      <Heading title={isAnonymous ? 'Cluster' : cluster ? clusterTitle(cluster) : at.hint}>
        {cluster && instances.value && <ClusterActions cluster={cluster} health={health} instances={shown} />}
        {cluster && (
          <nav class="toolbar" aria-label="Records of the cluster">
            <span class="quiet">{count(cluster.CountInstances, 'server')}</span>
            <a href={`cluster-history/${encodeURIComponent(at.hint)}`}>History</a>
            <a href={recoveriesAddress(cluster)}>Its recoveries</a>
            <a href={`audit?cluster=${encodeURIComponent(clusterTitle(cluster))}`}>Its audit</a>
          </nav>
        )}
      </Heading>
      {health && <Banner health={health} />}
      <div class="cluster-body">
        <section>
          <div class="toolbar">
            {!isAnonymous && <ViewSwitch<View> views={['tree', 'table', 'pools', 'what-if']} current={view} onChange={setView} />}
            <Checkbox label="Color by data center" isOn={colouring.value === 'data-centre'} onChange={(isOn) => (colouring.value = isOn ? 'data-centre' : 'state')} />
            <Checkbox label="Anonymize" isOn={isAnonymous} onChange={setAnonymous} />
          </div>
          <Loaded from={instances}>
            {() => (isAnonymous ? <TopologyTree instances={anonymised(shown)} colouring={colouring.value} /> : <Instances instances={shown} view={view} first={at.selected ?? ''} />)}
          </Loaded>
        </section>
        <section class="cluster-side">
          {cluster && <RunningOperations instances={shown} />}
          {health && <OtherProblems health={health} />}
          {health && <div class="panel"><ReadinessFacts health={health} /></div>}
        </section>
      </div>
      {cluster && <OpenRecoveries clusterName={cluster.ClusterName} />}
      {health && <Findings findings={health.findings} />}
      {cluster && <ExplanationDetails cluster={cluster.ClusterName} title="What a recovery would do" />}
      {cluster && !isAnonymous && <RecentOperations cluster={cluster.ClusterName} />}
      {health && <Weaknesses health={health} />}
    </>
  );
}
