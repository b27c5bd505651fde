// Problems, each with its cause and the control that fixes it.
import type { ComponentChildren } from 'preact';
import type { ClusterInfo, Key, ReadinessPoint } from '../api_types.ts';
import { isPause, type Problem } from '../health.ts';
import { OperationButton } from '../operations/operation_dialog.tsx';
import { operationsIn } from '../operations/remedies.ts';
import { recoveryAddress } from '../recovery_result.ts';
import { clusterAddress, instanceAddress, nameOf, recoveriesAddress } from '../text.ts';
import { ActionForm, Field, FoldedAction, useMayChange } from './action_form.tsx';
import { Host, Tag } from './page_parts.tsx';

const Go = ({ to, children }: { to: string; children: ComponentChildren }) => <a class="button" href={to}>{children}</a>;

export function FormerMasterButtons({ of }: { of: Key }) {
  return (
    <>
      <OperationButton operation="rejoin" instance={of} />
      <OperationButton operation="rebuild" instance={of} />
    </>
  );
}

// A button for each operation of the remedy, and its text unless the button says it all.
export function Remedy({ point: { Key: key, Remedy: remedy } }: { point: Pick<ReadinessPoint, 'Key' | 'Remedy'> }) {
  const found = useMayChange() && key ? operationsIn(remedy, key) : undefined;
  return (
    <>
      {remedy && !found?.isWhole && <code>{remedy}</code>}
      {found?.requests.map((request) => <OperationButton key={request.operation} {...request} />)}
    </>
  );
}

function AcceptLoss({ cluster }: { cluster: ClusterInfo }) {
  return (
    <FoldedAction title="Accept the loss" effect="The alert ends. A dead master is still not replaced." path="/clusters/{clusterHint}/acknowledge-lost-protection" values={{ clusterHint: cluster.ClusterName }} label="Acknowledge">
      <Field name="comment" label="Reason" />
    </FoldedAction>
  );
}

function Fix({ problem, cluster }: { problem: Problem; cluster: ClusterInfo }) {
  const mayChange = useMayChange();
  const { key } = problem;
  switch (problem.kind) {
    case 'finding':
      return problem.finding.IsActionableRecovery && <Go to={clusterAddress(cluster)}>Recover …</Go>;
    case 'instance':
      return problem.instance.Problems?.includes('not_replicating') && <OperationButton operation="start-replica" instance={problem.instance.Key} />;
    case 'member':
      return problem.member.State === 'drained' ? <OperationButton operation="undrain" instance={problem.member.Key} /> : <Remedy point={problem.member} />;
    case 'former-master':
      if (problem.former.State === 'writable') return <OperationButton operation="set-read-only" instance={problem.former.Key} />;
      return problem.former.State === 'fenced' && <FormerMasterButtons of={problem.former.Key} />;
    case 'recovery':
      return <Go to={recoveryAddress(problem.recovery)}>Show the recovery</Go>;
    case 'readiness': {
      const kind = problem.point.Kind;
      if (kind === 'recent-recovery') return <Go to={recoveriesAddress(cluster)}>Review and acknowledge</Go>;
      if (kind === 'store') return <Go to="stores">Show the stores</Go>;
      if (kind === 'global-switch' && mayChange) return <ActionForm path="/automation/enable" label="Enable automatic recovery" />;
      if (isPause(problem.point) && mayChange) return <ActionForm path="/clusters/{clusterHint}/resume" values={{ clusterHint: cluster.ClusterName }} label="Resume" />;
      if (kind === 'downtime' && key && mayChange) return <ActionForm path="/instances/{host}/{port}/end-downtime" values={{ host: key.Hostname, port: key.Port }} label="End its downtime" />;
      return <Remedy point={problem.point} />;
    }
    case 'verdict':
      if (problem.entry.Aspect === 'endpoints') return <Go to="stores">Show the stores</Go>;
      return <><Remedy point={problem.entry} />{problem.entry.Aspect === 'protection' && mayChange && <AcceptLoss cluster={cluster} />}</>;
    case 'other':
      return null;
  }
}

export function ProblemList({ problems, cluster }: { problems: Problem[]; cluster: ClusterInfo }) {
  if (problems.length === 0) return null;
  return (
    <ul class="problems">
      {problems.map((problem) => (
        <li key={`${problem.title} ${nameOf(problem.key)} ${problem.kind === 'readiness' ? problem.point.Kind : problem.kind === 'verdict' ? problem.cause : ''}`}>
          <Tag level={problem.level}>{problem.title}</Tag>
          {problem.key && <a href={instanceAddress(problem.key)}><Host of={problem.key} /></a>}
          {problem.cause && <span class="cause" title={problem.cause}>{problem.cause}</span>}
          <Fix problem={problem} cluster={cluster} />
        </li>
      ))}
    </ul>
  );
}
