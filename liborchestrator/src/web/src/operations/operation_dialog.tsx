// The dialog of an operation: its dry run, the confirmation, its progress and its result.
import { signal } from '@preact/signals';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { OperationAnswer, OperationStep } from '../api_types.ts';
import { useMayChange } from '../parts/action_form.tsx';
import { Checkbox, Host, Message } from '../parts/page_parts.tsx';
import { Symbol } from '../parts/symbol.tsx';
import { Table } from '../parts/table.tsx';
import { nameOf, words } from '../text.ts';
import { entryOf } from './catalog.ts';
import { useOperation, type OperationRequest, type Overrides } from './use_operation.ts';

// Kept apart from the page, whose buttons the operation itself may remove.
export const requestedOperation = signal<OperationRequest | undefined>(undefined);

export function OperationButton(request: OperationRequest) {
  if (!useMayChange()) return null;
  return <button type="button" class="secondary" onClick={() => (requestedOperation.value = request)}>{entryOf(request.operation).label} …</button>;
}

function titleOf({ operation, instance, destination }: OperationRequest): string {
  if (!destination) return `${entryOf(operation).label}: ${nameOf(instance)}`;
  if (operation === 'rebuild' || operation === 'rejoin') return `${entryOf(operation).label}: ${nameOf(instance)}, from ${nameOf(destination)}`;
  return operation === 'relocate' ? `Move ${nameOf(instance)} below ${nameOf(destination)}` : `Make ${nameOf(destination)} the master in place of ${nameOf(instance)}`;
}

function Steps({ steps }: { steps: OperationStep[] }) {
  if (steps.length === 0) return null;
  return (
    <ol class="rows" aria-label="Steps">
      {steps.map((step, at) => (
        <li key={at}>
          <Symbol level={step.Failed ? 'critical' : 'ok'} />
          <strong>{words(step.Name)}</strong> {step.Key && <Host of={step.Key} />} {step.Message}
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

function DryRun({ answer }: { answer: OperationAnswer }) {
  const { Statements: statements, Tree: tree } = answer.report;
  return (
    <>
      <p>This is a dry run. Nothing is changed until you confirm.</p>
      <Remarks answer={answer} />
      {tree && <><h3>Resulting topology</h3><pre>{tree}</pre></>}
      {statements.length > 0 && (
        <>
          <h3>Statements</h3>
          <Table rows={[...statements.entries()]} keyOf={([at]) => at} columns={{ Server: ([, each]) => <Host of={each.Key} />, Statement: ([, each]) => <span class="host">{each.Statement}</span> }} />
        </>
      )}
    </>
  );
}

// A refusal names the option that overrides it; only that one is offered.
function OverrideChoices({ refusal, chosen, onChange }: { refusal: string; chosen: Overrides; onChange: (next: Overrides) => void }) {
  const allowed = chosen.allow?.match(/[^,]+/g)?.slice() ?? [];
  const offered = new Set([...allowed, ...(refusal.match(/(?<=--allow )[a-z-]+/g) ?? [])]);
  const toggle = (name: string, isOn: boolean) => (isOn ? [...allowed, name] : allowed.filter((other) => other !== name)).join(',');
  return (
    <>
      {[...offered].map((name) => (
        <Checkbox key={name} label={`Override this refusal (${name})`} isOn={allowed.includes(name)} onChange={(isOn) => onChange({ ...chosen, allow: toggle(name, isOn) })} />
      ))}
      {('acceptDataLoss' in chosen || refusal.includes('--accept-data-loss')) && (
        <Checkbox label="Accept data loss" isOn={chosen.acceptDataLoss ?? false} onChange={(acceptDataLoss) => onChange({ ...chosen, acceptDataLoss })} />
      )}
    </>
  );
}

export function OperationDialog({ request }: { request: OperationRequest }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const heading = useRef<HTMLHeadingElement>(null);
  const [overrides, setOverrides] = useState<Overrides>({});
  const [typed, setTyped] = useState('');
  const { stage, confirm } = useOperation(request, overrides);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  // Never the button: the Enter that chose the target must not confirm the move too.
  useLayoutEffect(() => heading.current?.focus(), [stage.name]);
  const { label, effect } = entryOf(request.operation);
  const name = nameOf(request.instance);
  const needsName = effect === 'irreversible' || overrides.acceptDataLoss === true;
  const isRunning = stage.name === 'running';
  return (
    <dialog ref={dialog} class="operation" aria-labelledby="operation-title" onClose={() => (requestedOperation.value = undefined)}>
      <h2 id="operation-title" tabIndex={-1} ref={heading}>{titleOf(request)}</h2>
      <section aria-live="polite">
        {stage.name === 'checking' && <p class="quiet">Checking …</p>}
        {(stage.name === 'refused' || stage.name === 'failed') && <Message level="critical">{stage.error}</Message>}
        {stage.name === 'planned' && <DryRun answer={stage.answer} />}
        {isRunning && <><p class="now">Running … It continues if you close this dialog, and the audit records its result.</p><Steps steps={stage.steps} /></>}
        {stage.name === 'done' && (
          <>
            <Message level={stage.answer.report.Errors.length > 0 || stage.answer.report.End !== 'done' ? 'warning' : 'ok'}>{stage.answer.message || 'Done'}</Message>
            <Remarks answer={stage.answer} />
            <Steps steps={stage.answer.report.Steps} />
          </>
        )}
      </section>
      <form
        class="action"
        onSubmit={(event) => {
          event.preventDefault();
          if (stage.name === 'planned') void confirm(stage.answer.topology);
        }}
      >
        {!isRunning && stage.name !== 'done' && <OverrideChoices refusal={'error' in stage ? stage.error : ''} chosen={overrides} onChange={setOverrides} />}
        {stage.name === 'planned' && needsName && (
          <label>
            <span>This cannot be undone. Type <code>{name}</code> to confirm</span>
            <input value={typed} autocomplete="off" spellcheck={false} onInput={(event) => setTyped(event.currentTarget.value)} />
          </label>
        )}
        {stage.name === 'planned' && <button type="submit" class={needsName ? 'destructive' : ''} disabled={needsName && typed.trim() !== name}>{label}</button>}
        {'error' in stage && <button type="button" onClick={() => setOverrides({ ...overrides })}>Check again</button>}
        <button type="button" class="secondary" onClick={() => dialog.current?.close()}>{stage.name === 'planned' ? 'Cancel' : 'Close'}</button>
      </form>
    </dialog>
  );
}
