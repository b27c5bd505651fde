// The dialog of an operation: its dry run, the confirmation, its progress and its result.
import { useMemo, useState } from 'preact/hooks';
import type { OperationAnswer, OperationStep } from '../api_types.ts';
import { useMayChange } from '../parts/action_form.tsx';
import { Dialog, shownDialog } from '../parts/dialog.tsx';
import { Checkbox, Host, Message } from '../parts/page_parts.tsx';
import { useSuccessor } from '../parts/recover_form.tsx';
import { Symbol } from '../parts/symbol.tsx';
import { Table } from '../parts/table.tsx';
import { stepTitle } from '../steps.ts';
import { count, nameOf, words } from '../text.ts';
import { entryOf } from './catalog.ts';
import { isSwitchover, useOperation, withPresentMaster, type OperationRequest, type Overrides, type Stage } from './use_operation.ts';

export function openOperation(request: OperationRequest): void {
  shownDialog.value = <OperationDialog request={request} />;
}

export function OperationButton(request: OperationRequest) {
  if (!useMayChange()) return null;
  return <button type="button" class="secondary" onClick={() => openOperation(request)}>{entryOf(request.operation).label} …</button>;
}

function switchoverTitle({ destination }: OperationRequest, stage: Stage): string {
  const successor = stage.name === 'planned' && stage.answer.report.SuccessorKey;
  if (successor) return `${nameOf(successor)} becomes the master`;
  return destination ? `Switch over to ${nameOf(destination)}` : 'Switch over';
}

function titleOf({ operation, instance, destination }: OperationRequest): string {
  if (operation === 'relocate' && destination) return `Move ${nameOf(instance)} below ${nameOf(destination)}`;
  return `${entryOf(operation).label}: ${nameOf(instance)}${destination ? `, from ${nameOf(destination)}` : ''}`;
}

// The engine calls every step "apply" that has no name of its own.
export function Steps({ steps, isRunning = false }: { steps: OperationStep[]; isRunning?: boolean }) {
  if (steps.length === 0) return null;
  return (
    <ol class="steps" aria-label="Steps">
      {steps.map((step, at) => (
        <li key={at}>
          <Symbol level={step.Failed ? 'critical' : isRunning && at === steps.length - 1 ? 'notice' : 'ok'} />
          <span>{step.Name !== 'apply' && <strong>{stepTitle(step.Name)}</strong>} {step.Key && <Host of={step.Key} />} {step.Message}</span>
        </li>
      ))}
    </ol>
  );
}

function Remarks({ answer: { report } }: { answer: OperationAnswer }) {
  return (
    <>
      {report.Errors.map((error) => <Message key={error} level="critical">{error}</Message>)}
      {report.Warnings.map((warning) => <Message key={warning} level="warning">{warning}</Message>)}
      {report.Lines.length > 0 && <pre>{report.Lines.join('\n')}</pre>}
    </>
  );
}

function DryRun({ request, answer }: { request: OperationRequest; answer: OperationAnswer }) {
  const { Statements: statements, Tree: tree } = answer.report;
  return (
    <>
      {isSwitchover(request) ? <p>It replaces <Host of={request.instance} />. Writes stop until it has applied all transactions. Nothing is changed until you confirm.</p> : <p>{answer.message}</p>}
      <Remarks answer={answer} />
      {tree && <><h3>Resulting topology</h3><pre>{tree}</pre></>}
      {statements.length > 0 && (
        <details>
          <summary>{count(statements.length, 'SQL statement')}</summary>
          <Table rows={[...statements.entries()]} keyOf={([at]) => at} columns={{ Server: ([, each]) => <Host of={each.Key} />, Statement: ([, each]) => <span class="host">{each.Statement}</span> }} />
        </details>
      )}
    </>
  );
}

// The server's message for a switchover is the Go program's, "Master failed over".
function Result({ request, answer }: { request: OperationRequest; answer: OperationAnswer }) {
  const { End: end, Errors: errors, SuccessorKey: successor, Steps: steps } = answer.report;
  const hasSwitched = isSwitchover(request) && end === 'done' && successor;
  const isClean = end === 'done' && errors.length === 0 && !answer.hasErrors;
  return (
    <>
      <Message level={isClean ? 'ok' : 'warning'}>{hasSwitched ? `${nameOf(successor)} is the master now${isClean ? '' : ', but a part of the switchover has failed'}` : answer.message || 'Done'}</Message>
      <Remarks answer={answer} />
      {steps.length > 0 && (
        <details open={!isClean}>
          <summary>{count(steps.length, 'step')}</summary>
          <Steps steps={steps} />
        </details>
      )}
    </>
  );
}

// A refusal names the option that overrides it; only that one is offered. A change of site never accepts data loss.
function OverrideChoices({ request, refusal, chosen, onChange }: { request: OperationRequest; refusal: string; chosen: Overrides; onChange: (next: Overrides) => void }) {
  const allowed = chosen.allow?.match(/[^,]+/g)?.slice() ?? [];
  const offered = new Set([...allowed, ...(refusal.match(/(?<=--allow (?:[a-z-]+,)*)[a-z-]+/g) ?? [])]);
  const toggle = (name: string, isOn: boolean) => (isOn ? [...allowed, name] : allowed.filter((other) => other !== name)).join(',');
  return (
    <>
      {[...offered].map((name) => (
        <Checkbox key={name} label={`Override the check: ${words(name).toLowerCase()}`} isOn={allowed.includes(name)} onChange={(isOn) => onChange({ ...chosen, allow: toggle(name, isOn) })} />
      ))}
      {request.operation !== 'switch-site' && ('acceptDataLoss' in chosen || refusal.includes('--accept-data-loss')) && (
        <Checkbox label="Accept data loss" isOn={chosen.acceptDataLoss ?? false} onChange={(acceptDataLoss) => onChange({ ...chosen, acceptDataLoss })} />
      )}
    </>
  );
}

function OperationDialog({ request: initial }: { request: OperationRequest }) {
  const [asked, setAsked] = useState(initial);
  const { chosen, choose, field } = useSuccessor(asked.candidates ?? []);
  const request = useMemo(() => (chosen ? { ...asked, destination: chosen } : asked), [asked, chosen]);
  const [overrides, setOverrides] = useState<Overrides>({});
  const [typed, setTyped] = useState('');
  const { stage, confirm } = useOperation(request, overrides);
  const { label, effect } = entryOf(request.operation);
  const name = nameOf(request.instance);
  const needsName = effect === 'irreversible' || overrides.acceptDataLoss === true;
  const isRunning = stage.name === 'running';
  const isEditable = !isRunning && stage.name !== 'done';
  const checkAgain = async () => {
    const next = await withPresentMaster(asked).catch(() => ({ ...asked })); // the dry run then shows the error
    if (nameOf(chosen ?? null) === nameOf(next.instance)) choose(undefined);
    setAsked(next);
  };
  return (
    <Dialog title={isSwitchover(request) ? switchoverTitle(request, stage) : titleOf(request)} stage={isEditable ? 'dry-run' : stage.name}>
      <section aria-live="polite">
        {stage.name === 'checking' && <p class="quiet">Checking …</p>}
        {(stage.name === 'refused' || stage.name === 'failed') && <Message level="critical">{stage.error}</Message>}
        {stage.name === 'planned' && <DryRun request={request} answer={stage.answer} />}
        {isRunning && <><p class="now">Running … It continues if you close this dialog, and can be aborted on the cluster's page.</p><Steps steps={stage.steps} isRunning /></>}
        {isRunning && stage.interruption && <Message level="warning">Asking again for the outcome. Last attempt: {stage.interruption}</Message>}
        {stage.name === 'done' && <Result request={request} answer={stage.answer} />}
      </section>
      <form
        class="action"
        onSubmit={(event) => {
          event.preventDefault();
          if (stage.name === 'planned') void confirm(stage.answer);
        }}
      >
        {isEditable && asked.candidates && field}
        {isEditable && <OverrideChoices request={request} refusal={'error' in stage ? stage.error : ''} chosen={overrides} onChange={setOverrides} />}
        {stage.name === 'planned' && needsName && (
          <label>
            <span>This cannot be undone. Type <code>{name}</code> to confirm</span>
            <input value={typed} autocomplete="off" spellcheck={false} onInput={(event) => setTyped(event.currentTarget.value)} />
          </label>
        )}
        {stage.name === 'planned' && <button type="submit" class={needsName ? 'destructive' : ''} disabled={needsName && typed.trim() !== name}>{label}</button>}
        {'error' in stage && <button type="button" onClick={() => void checkAgain()}>Check again</button>}
        <button type="button" class="secondary" onClick={(event) => event.currentTarget.closest('dialog')?.close()}>{stage.name === 'planned' ? 'Cancel' : 'Close'}</button>
      </form>
    </Dialog>
  );
}
