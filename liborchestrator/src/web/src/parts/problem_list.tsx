// Problems, each with its cause and the control that fixes it.
import type { ComponentChildren } from 'preact';
import type { ClusterInfo, HealthAction, Key, Work } from '../api_types.ts';
import type { Problem } from '../health.ts';
import { OperationButton } from '../operations/operation_dialog.tsx';
import { requestFor } from '../operations/remedies.ts';
import { recoveryAddress } from '../recovery_result.ts';
import { clusterAddress, instanceAddress, nameOf, recoveriesAddress, words } from '../text.ts';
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

// Nothing for an action that has no control here.
function controlFor(action: HealthAction): ComponentChildren {
  const { Operation: operation, Key: key, Command: command } = action;
  const request = requestFor(action);
  if (request) return <OperationButton key={command} {...request} />;
  if (operation === 'enable-global-recoveries') return <ActionForm key={command} path="/automation/enable" label="Enable automatic recovery" />;
  if (operation === 'resume') return <ActionForm key={command} path="/clusters/{clusterHint}/resume" values={{ clusterHint: action.Cluster }} label="Resume" />;
  if (!key || (operation !== 'end-downtime' && operation !== 'end-maintenance')) return undefined;
  const label = operation === 'end-downtime' ? 'End its downtime' : 'End its maintenance';
  return <ActionForm key={command} path={`/instances/{host}/{port}/${operation}`} values={{ host: key.Hostname, port: key.Port }} label={label} />;
}

// A control for each action of the remedy, and its text unless the control says it all.
export function Remedy({ point }: { point: { Remedy: string; Action?: HealthAction; Actions?: HealthAction[] } }) {
  const actions = point.Action ? [point.Action] : (point.Actions ?? []);
  const controls = useMayChange() ? actions.map(controlFor) : [];
  const isWhole = controls[0] !== undefined && actions[0]?.Command === point.Remedy;
  return (
    <>
      {point.Remedy && !isWhole && <code>{point.Remedy}</code>}
      {controls}
    </>
  );
}

// What orchestrator is doing in a cluster, and what it has postponed.
export function PlanList({ plan }: { plan: Work[] }) {
  if (plan.length === 0) return null;
  return (
    <div class="panel">
      <ul class="problems" aria-label="Plan">
        {plan.map(({ Stage: stage, Description: description, Hold: hold }) => (
          <li key={description}>
            <Tag level={stage === 'failed' ? 'warning' : 'notice'}>{words(stage)}</Tag>
            {description}
            {hold && <Remedy point={{ Remedy: hold.Release.Command, Action: hold.Release }} />}
          </li>
        ))}
      </ul>
    </div>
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
      return <Remedy point={problem.point} />;
    }
    case 'verdict':
      if (problem.entry.Aspect === 'endpoints') return <Go to="stores">Show the stores</Go>;
      return <Remedy point={problem.entry} />;
    case 'other':
      return null;
  }
}

const losesProtection = (problem: Problem): boolean =>
  [...(problem.kind === 'verdict' ? [problem.entry] : []), ...(problem.consequences ?? [])].some(({ Code: code }) => code === 'protection-lost');

function Consequences({ of: { consequences = [] } }: { of: Problem }) {
  const text = consequences.map(({ Key: key, Problem: problem }) => (key ? `${nameOf(key)}: ${problem}` : problem)).join('; ');
  return text ? <span class="cause consequences" title={text}>Also: {text}</span> : null;
}

export function ProblemList({ problems, cluster }: { problems: Problem[]; cluster: ClusterInfo }) {
  const mayChange = useMayChange();
  if (problems.length === 0) return null;
  return (
    <ul class="problems">
      {problems.map((problem) => (
        <li key={`${problem.title} ${nameOf(problem.key)} ${problem.kind === 'readiness' ? problem.point.Kind : problem.kind === 'verdict' ? problem.cause : ''}`}>
          <Tag level={problem.level}>{problem.title}</Tag>
          {problem.key && <a href={instanceAddress(problem.key)}><Host of={problem.key} /></a>}
          {problem.cause && <span class="cause" title={problem.cause}>{problem.cause}</span>}
          {!problem.isBeingFixed && <Fix problem={problem} cluster={cluster} />}
          <Consequences of={problem} />
          {mayChange && losesProtection(problem) && <AcceptLoss cluster={cluster} />}
        </li>
      ))}
    </ul>
  );
}
