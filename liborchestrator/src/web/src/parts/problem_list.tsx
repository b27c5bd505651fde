// Problems, each with its cause and the control that fixes it.
import type { ComponentChildren } from 'preact';
import type { ClusterInfo, HealthAction, HealthProblem, Key, Work } from '../api_types.ts';
import type { Problem } from '../health.ts';
import { OperationButton } from '../operations/operation_dialog.tsx';
import { requestFor } from '../operations/remedies.ts';
import { count, instanceAddress, nameOf, recoveriesAddress, sentence } from '../text.ts';
import { ActionForm, Field, FoldedAction, useMayChange } from './action_form.tsx';
import { Host, Tag } from './page_parts.tsx';

function AcceptData({ server }: { server: Key }) {
  return (
    <FoldedAction title="Accept its data" effect="The server can then be promoted again." path="/instances/{host}/{port}/acknowledge-errant" values={{ host: server.Hostname, port: server.Port }} label="Acknowledge">
      <Field name="comment" label="Reason" />
    </FoldedAction>
  );
}

// Undefined for an action that has no control; null for those of UrgentActions.
function controlFor(action: HealthAction): ComponentChildren {
  const { Operation: operation, Key: key, Command: command } = action;
  const request = requestFor(action);
  if (request) return <OperationButton key={command} {...request} />;
  if (operation === 'recover' || operation === 'resume') return null;
  if (operation === 'enable-global-recoveries') return <ActionForm key={command} path="/automation/enable" label="Enable automatic recovery" />;
  if (key && operation === 'accept-data') return <AcceptData key={command} server={key} />;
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

export function WorkLine({ work: { Description: description, Hold: hold } }: { work: Work }) {
  return (
    <>
      <span class="cause">{sentence(description)}</span>
      {hold && <Remedy point={{ Remedy: hold.Release.Command, Action: hold.Release }} />}
    </>
  );
}

function AcceptLoss({ cluster }: { cluster: ClusterInfo }) {
  if (!useMayChange()) return null;
  return (
    <FoldedAction title="Accept the loss" effect="The alert ends. A dead master is still not replaced." path="/clusters/{clusterHint}/acknowledge-lost-protection" values={{ clusterHint: cluster.ClusterName }} label="Acknowledge">
      <Field name="comment" label="Reason" />
    </FoldedAction>
  );
}

// One that is critical, or prevents a failover, is never folded.
function Consequences({ all }: { all: HealthProblem[] }) {
  const line = ({ Key: key, Problem: text }: HealthProblem) => <p key={nameOf(key) + text} class="cause">{key && `${nameOf(key)}: `}{sentence(text)}</p>;
  const minor = all.filter((each) => each.Severity === 'notice' || (each.Severity === 'warning' && each.Aspect !== 'failover' && each.Aspect !== 'protection'));
  return (
    <>
      {all.filter((each) => !minor.includes(each)).map(line)}
      {minor.length > 0 && (
        <details class="consequences">
          <summary>{count(minor.length, 'consequence')}</summary>
          {minor.map(line)}
        </details>
      )}
    </>
  );
}

export function ProblemDetails({ problem, cluster }: { problem: Problem; cluster: ClusterInfo }) {
  // The failed rejoin of a diverged server only repeats the problem.
  const work = problem.MemberState === 'diverged' && problem.Work?.Action.Operation === 'rejoin' ? undefined : problem.Work;
  return (
    <>
      <span class="cause" title={problem.Problem}>{sentence(problem.Problem)}</span>
      {work && <WorkLine work={work} />}
      {problem.Code === 'recent-recovery' ? <a class="button" href={recoveriesAddress(cluster)}>Review and acknowledge</a> : <Remedy point={problem} />}
      {(problem.Aspect === 'endpoints' || problem.Code === 'store') && <a class="button" href="stores">Show the stores</a>}
      <Consequences all={problem.consequences} />
      {[problem, ...problem.consequences].some(({ Code: code }) => code === 'protection-lost') && <AcceptLoss cluster={cluster} />}
    </>
  );
}

// Names the problems that there is no room for.
export function FurtherProblems({ problems }: { problems: Problem[] }) {
  const titles = [...new Set(problems.map((each) => each.title))];
  return titles.length > 0 ? <span>Also: {titles.join('; ')}.</span> : null;
}

export function ProblemList({ problems, cluster }: { problems: Problem[]; cluster: ClusterInfo }) {
  if (problems.length === 0) return null;
  return (
    <ul class="problems">
      {problems.map((problem) => (
        <li key={`${problem.Code} ${nameOf(problem.Key)} ${problem.MemberState ?? problem.Problem}`}>
          <Tag level={problem.level}>{problem.title}</Tag>
          {problem.Key && <a href={instanceAddress(problem.Key)}><Host of={problem.Key} /></a>}
          <ProblemDetails problem={problem} cluster={cluster} />
        </li>
      ))}
    </ul>
  );
}
