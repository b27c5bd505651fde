// What can be done to an instance.
import { useContext } from 'preact/hooks';
import type { Annotation, Instance } from '../api_types.ts';
import { canMove } from '../operations/moves.ts';
import { OperationButton } from '../operations/operation_dialog.tsx';
import { OperationMenu } from '../operations/operation_menu.tsx';
import { nameOf } from '../text.ts';
import { isReplica, type ShownInstance } from '../topology/instance_state.ts';
import { ActionForm, CallerContext, Field, FoldedAction, Permitted, Select } from './action_form.tsx';
import { HooksPreview } from './hooks_preview.tsx';
import { RecoverForm } from './recover_form.tsx';

const base = '/instances/{host}/{port}';

function OwnerAndReason() {
  return (
    <>
      <Field name="owner" label="Your name" initial={useContext(CallerContext)?.user ?? ''} />
      <Field name="reason" label="Reason" />
    </>
  );
}

function Recover({ instance, all }: { instance: Instance; all: Instance[] }) {
  const replicas = all.filter((each) => nameOf(each.MasterKey) === nameOf(instance.Key)).map((each) => each.Key);
  if (replicas.length === 0) return null;
  return (
    <details open>
      <summary>Recover from its failure</summary>
      <HooksPreview failed={isReplica(instance) && !instance.IsCoMaster ? 'intermediate-master' : 'master'} />
      <RecoverForm failed={instance.Key} candidates={replicas} />
    </details>
  );
}

interface Props {
  instance: ShownInstance;
  all: Instance[]; // of its cluster
  annotation: Annotation | undefined;
  onMove: (() => void) | undefined;
}

export function InstanceActions({ instance, all, annotation, onMove }: Props) {
  const values = { host: instance.Key.Hostname, port: instance.Key.Port };
  const name = nameOf(instance.Key);
  const state = instance.memberState;
  const mayReturn = instance.fence && instance.IsLastCheckValid && state !== 'rebuilding';
  const tagNames = (annotation?.tags ?? []).map((tag) => tag.replace(/=.*/s, ''));
  return (
    <Permitted>
      <div class="toolbar">
        {mayReturn && state !== 'diverged' && state !== 'incomplete' && <OperationButton operation="rejoin" instance={instance.Key} />}
        {mayReturn && <OperationButton operation="rebuild" instance={instance.Key} />}
        {!instance.fence && <OperationButton operation={state === 'drained' ? 'undrain' : 'drain'} instance={instance.Key} />}
        {onMove && canMove(instance) && <button type="button" class="secondary" onClick={onMove}>Move or promote …</button>}
      </div>
      {!instance.IsLastCheckValid && !instance.fence && <Recover instance={instance} all={all} />}
      {instance.IsLastCheckValid && <OperationMenu instance={instance} />}
      {instance.IsDowntimed ? (
        <div class="minor"><ActionForm path={`${base}/end-downtime`} values={values} label="End the downtime" /></div>
      ) : (
        <FoldedAction title="Begin a downtime" effect="Failures of a downtimed instance start no automatic recovery." path={`${base}/begin-downtime`} values={values} label="Begin it">
          <OwnerAndReason />
          <Select name="duration" label="For" options={['10m', '1h', '8h', '1d', '7d']} />
        </FoldedAction>
      )}
      {annotation?.maintenance ? (
        <div class="minor"><ActionForm path={`${base}/end-maintenance`} values={values} label="End the maintenance" /></div>
      ) : (
        <FoldedAction title="Begin maintenance" effect="Locks the instance for ten minutes. It cannot be promoted during that time." path={`${base}/begin-maintenance`} values={values} label="Begin it">
          <OwnerAndReason />
        </FoldedAction>
      )}
      <FoldedAction title="Add a tag" effect="A name, or name=value." path={`${base}/tag`} values={values} label="Add">
        <Field name="tag" label="Tag" />
      </FoldedAction>
      {tagNames.length > 0 && (
        <FoldedAction title="Remove a tag" effect="From this instance only." path={`${base}/untag`} values={values} label="Remove">
          <Select name="tagName" label="Tag" options={tagNames} />
        </FoldedAction>
      )}
      <FoldedAction title="Set the promotion rule" effect="The rule expires after the configured time, by default an hour." path={`${base}/set-promotion-rule`} values={values} label="Set">
        <Select name="promotionRule" label="Rule" options={['prefer', 'neutral', 'prefer_not', 'must_not']} />
      </FoldedAction>
      <FoldedAction title="Forget it" effect="It is no longer monitored. If it still replicates, it is discovered again." path={`${base}/forget`} values={values} label="Forget" confirm={name} />
    </Permitted>
  );
}
