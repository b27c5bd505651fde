// Forms that have the server do something and say what came of it.
import { signal } from '@preact/signals';
import { createContext, type ComponentChildren } from 'preact';
import { useContext, useState } from 'preact/hooks';
import type { ActionPath, Caller, Values } from '../api_types.ts';
import { page } from '../navigation.ts';
import { messageOf, post } from '../server.ts';
import { Message } from './page_parts.tsx';
import { Symbol } from './symbol.tsx';

export const CallerContext = createContext<Caller | undefined>(undefined);

export const useMayChange = (): boolean => useContext(CallerContext)?.mayChange ?? false;

export const useMayAdminister = (): boolean => useContext(CallerContext)?.mayAdminister ?? false;

// Shows actions to those who may act, and to others why they may not.
export function Permitted({ needsAdmin = false, children }: { needsAdmin?: boolean; children: ComponentChildren }) {
  const caller = useContext(CallerContext);
  if (!caller) return null;
  if (needsAdmin ? caller.mayAdminister : caller.mayChange) return <>{children}</>;
  return (
    <p class="quiet">
      You{caller.user && ` (${caller.user})`} {caller.mayChange ? 'need the role admin for this' : 'have read-only access'}. <a href="login">How to log in</a>
    </p>
  );
}

// Apart from the form, which the action itself may take away.
const outcome = signal('');
page.subscribe(() => (outcome.value = ''));

export function LatestOutcome() {
  const level = outcome.value.includes(', with errors: ') ? 'warning' : 'ok'; // the server's words for a failed part
  return (
    <div class="outcome" aria-live="polite">
      {outcome.value && (
        <p class={level}>
          <Symbol level={level} />
          {outcome.value}
          <button type="button" class="plain" aria-label="Dismiss" onClick={() => (outcome.value = '')}>✕</button>
        </p>
      )}
    </div>
  );
}

export function fieldsOf(form: HTMLFormElement): Record<string, string> {
  return Object.fromEntries([...new FormData(form)].map(([name, value]) => [name, typeof value === 'string' ? value.trim() : '']));
}

interface Props {
  path: ActionPath;
  values?: Values;
  label: string; // of the button
  success?: string; // in place of the server's message
  confirm?: string; // the name of what a destructive action acts on, which must be typed
  isDisabled?: boolean;
  bodyOf?: (fields: Record<string, string>) => object; // by default the fields themselves
  onDone?: (fields: Record<string, string>) => void;
  children?: ComponentChildren; // fields, whose names are the server's
}

export function ActionForm({ path, values = {}, label, success, confirm, isDisabled = false, bodyOf, onDone, children }: Props) {
  const [state, setState] = useState({ isBusy: false, error: '' });
  const [typed, setTyped] = useState('');
  const isConfirmed = !isDisabled && (confirm === undefined || typed.trim() === confirm);
  const submit = async (form: HTMLFormElement) => {
    const fields = fieldsOf(form);
    outcome.value = '';
    setState({ isBusy: true, error: '' });
    try {
      const { message } = (await post(path, values, bodyOf?.(fields) ?? fields)) as { message: string };
      setState({ isBusy: false, error: '' });
      setTyped('');
      form.reset();
      form.closest('dialog')?.close();
      onDone?.(fields);
      outcome.value = success ?? message;
    } catch (error) {
      setState({ isBusy: false, error: messageOf(error) });
    }
  };
  return (
    <form
      class="action"
      onSubmit={(event) => {
        event.preventDefault();
        if (isConfirmed && !state.isBusy) void submit(event.currentTarget);
      }}
    >
      {children}
      {confirm !== undefined && (
        <label>
          <span>Type <code>{confirm}</code> to confirm</span>
          <input value={typed} autocomplete="off" spellcheck={false} onInput={(event) => setTyped(event.currentTarget.value)} />
        </label>
      )}
      <button type="submit" class={confirm === undefined ? '' : 'destructive'} disabled={!isConfirmed} aria-busy={state.isBusy}>
        {label}
        {state.isBusy && ' …'}
      </button>
      {state.error && <Message level="critical">{state.error}</Message>}
    </form>
  );
}

// An action that takes one line until it is opened. Only then does its preview ask the server.
export function FoldedAction({ title, effect, preview, ...form }: Props & { title: string; effect: string; preview?: ComponentChildren }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{title}</summary>
      <p class="quiet">{effect}</p>
      {isOpen && preview}
      <ActionForm {...form} />
    </details>
  );
}

export function Field({ name, label, initial = '', isOptional = false }: { name: string; label: string; initial?: string; isOptional?: boolean }) {
  return (
    <label>
      {label}
      <input name={name} required={!isOptional} pattern={isOptional ? undefined : String.raw`.*\S.*`} defaultValue={initial} />
    </label>
  );
}

export function Select({ name, label, options }: { name: string; label: string; options: string[] }) {
  return (
    <label>
      {label}
      <select name={name}>
        {options.map((option) => (
          <option key={option}>{option}</option>
        ))}
      </select>
    </label>
  );
}
