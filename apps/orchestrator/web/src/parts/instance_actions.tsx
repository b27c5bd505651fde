// What can be done to an instance.
import { useContext } from 'preact/hooks';
import type { Annotation, Instance } from '../api_types.ts';
import { nameOf } from '../text.ts';
import { isReplica } from '../topology/instance_state.ts';
import { ActionForm, CallerContext, Field, FoldedAction, Permitted, Select } from './action_form.tsx';
import { HooksPreview } from './hooks_preview.tsx';

const base = '/instances/{host}/{port}';

function OwnerAndReason() {
  return (
    <>
      <Field name="owner" label="Your name" initial={useContext(CallerContext)?.user ?? ''} />
      <Field name="reason" label="Reason" />
    </>
  );
}

export function InstanceActions({ instance, annotation }: { instance: Instance; annotation: Annotation | undefined }) {
  const values = { host: instance.Key.Hostname, port: instance.Key.Port };
  const name = nameOf(instance.Key);
  const tagNames = (annotation?.tags ?? []).map((tag) => tag.replace(/=.*/s, ''));
  const isOldMaster = instance.IsLastCheckValid && !isReplica(instance) && instance.DowntimeReason === 'lost-in-recovery';
  return (
    <Permitted>
      {instance.IsDowntimed ? (
        <ActionForm path={`${base}/end-downtime`} values={values} label="End the downtime" />
      ) : (
        <FoldedAction title="Begin a downtime" effect="Meanwhile its failures start no recovery." path={`${base}/begin-downtime`} values={values} label="Begin it">
          <OwnerAndReason />
          <Select name="duration" label="For" options={['10m', '1h', '8h', '1d', '7d']} />
        </FoldedAction>
      )}
      {annotation?.maintenance ? (
        <ActionForm path={`${base}/end-maintenance`} values={values} label="End the maintenance" />
      ) : (
        <FoldedAction title="Begin maintenance" effect="Tells others, for ten minutes, that you work on it." path={`${base}/begin-maintenance`} values={values} label="Begin it">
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
      <FoldedAction title="Set the promotion rule" effect="It holds for CandidateInstanceExpireMinutes." path={`${base}/set-promotion-rule`} values={values} label="Set">
        <Select name="promotionRule" label="Rule" options={['prefer', 'neutral', 'prefer_not', 'must_not']} />
      </FoldedAction>
      {!instance.IsLastCheckValid && (
        <FoldedAction
          title="Recover from its failure"
          effect="Its replicas get another master now."
          preview={<HooksPreview failed={isReplica(instance) && !instance.IsCoMaster ? 'intermediate-master' : 'master'} />}
          path={`${base}/recover`}
          values={values}
          label="Recover"
          confirm={name}
        />
      )}
      {isOldMaster && (
        <FoldedAction title="Let it rejoin" effect="It becomes a replica of its successor, unless it has transactions of its own." path={`${base}/rejoin`} values={values} label="Rejoin" confirm={name} />
      )}
      <FoldedAction title="Forget it" effect="It is no longer watched. One that still replicates is found again." path={`${base}/forget`} values={values} label="Forget" confirm={name} />
    </Permitted>
  );
}
