// Starts the recovery of a failed instance, with a choice of successor.
import { useState } from 'preact/hooks';
import type { Explanation, Key } from '../api_types.ts';
import { useResource } from '../resource.ts';
import { nameOf } from '../text.ts';
import { ActionForm } from './action_form.tsx';
import { Dialog } from './dialog.tsx';
import { Findings } from './finding_card.tsx';
import { HooksPreview } from './hooks_preview.tsx';
import { Checkbox, Host, Loaded, Message } from './page_parts.tsx';

export function useOverrides() {
  const [flags, setFlags] = useState({ acceptDataLoss: false, force: false });
  const fields = (
    <div class="overrides">
      <Checkbox label="Accept data loss" isOn={flags.acceptDataLoss} onChange={(acceptDataLoss) => setFlags({ ...flags, acceptDataLoss })} />
      <Checkbox label="Override all other checks" isOn={flags.force} onChange={(force) => setFlags({ ...flags, force })} />
    </div>
  );
  return { flags, fields };
}

// The choice is kept as a key: it must not turn into another server when the list changes.
export function useSuccessor(candidates: Key[]) {
  const [chosen, choose] = useState<Key>();
  const offered = new Map([...candidates, ...(chosen ? [chosen] : [])].map((key) => [nameOf(key), key]));
  const field = (
    <label>
      Successor
      <select value={nameOf(chosen ?? null)} onChange={(event) => choose(offered.get(event.currentTarget.value))}>
        <option value="">The best replica</option>
        {[...offered.keys()].map((name) => <option key={name}>{name}</option>)}
      </select>
    </label>
  );
  return { chosen, choose, field };
}

export function RecoverForm({ failed, candidates }: { failed: Key; candidates: Key[] }) {
  const { flags, fields } = useOverrides();
  const { chosen, field } = useSuccessor(candidates);
  return (
    <ActionForm
      path={chosen ? '/instances/{host}/{port}/recover/{candidateHost}/{candidatePort}' : '/instances/{host}/{port}/recover'}
      values={{ host: failed.Hostname, port: failed.Port, ...(chosen && { candidateHost: chosen.Hostname, candidatePort: chosen.Port }) }}
      bodyOf={() => flags}
      label="Recover"
      confirm={nameOf(failed)}
    >
      {field}
      {fields}
    </ActionForm>
  );
}

function Prospect({ plan }: { plan: Explanation['Plan'] }) {
  if (plan.Blockers.some(({ Kind: kind }) => kind === 'running-recovery')) return <p><a href="audit-recovery">A recovery is running.</a></p>;
  return (
    <>
      {plan.SuccessorKey ? <p>The best successor is <strong><Host of={plan.SuccessorKey} /></strong>.</p> : <Message level="warning">{plan.Message}</Message>}
      {plan.Blockers.map(({ Reason: reason }) => <p key={reason}>The recovery does not start automatically: {reason}</p>)}
    </>
  );
}

// The form stays while the recovery runs, so that it can show a refusal.
export function RecoverDialog({ failed }: { failed: Key }) {
  const name = nameOf(failed);
  const explanation = useResource('/clusters/{clusterHint}/explanation', { clusterHint: name });
  const findings = useResource('/findings').value?.filter((each) => nameOf(each.AnalyzedInstanceKey) === name) ?? [];
  const { value } = explanation;
  const plan = value && !value.IsHypothetical && nameOf(value.Key) === name ? value.Plan : undefined;
  return (
    <Dialog title={`Recover from the failure of ${name}`}>
      <section>
        <Loaded from={explanation}>{() => plan && <Prospect plan={plan} />}</Loaded>
        <HooksPreview failed={findings.some((each) => each.Analysis.includes('Intermediate')) ? 'intermediate-master' : 'master'} />
        <Findings findings={findings} />
      </section>
      <RecoverForm failed={failed} candidates={plan?.Verdicts.map(({ Key: key }) => key) ?? []} />
    </Dialog>
  );
}
