// One instance in a tree.
import { shortName } from '../display.ts';
import type { Drop } from '../operations/moves.ts';
import { Symbol } from '../parts/symbol.tsx';
import { count, progressOf } from '../text.ts';
import { errorOf, marksOf, roleOf, settingsOf, stateOf, valuesOf } from './instance_state.ts';
import { cardHeight, type Place } from './layout.ts';

// All are plain values or keep their identity, so that @preact/signals skips the cards that have not changed.
interface Props extends Place {
  width: number;
  hue: number | undefined; // of its data center
  isChanged: boolean;
  isSelected: boolean;
  isCurrent: boolean; // where the keyboard is
  isFolded: boolean;
  isDraggable: boolean;
  drop: Drop | undefined; // while an instance is being moved
  actions: { current: { select: (name: string) => void; fold: (name: string) => void } | null };
}

export function Card({ instance, name, level, replicas, hidden, x, y, width, hue, isChanged, isSelected, isCurrent, isFolded, isDraggable, drop, actions }: Props) {
  const state = stateOf(instance);
  const role = roleOf(instance);
  const marks = marksOf(instance);
  const step = instance.running?.Steps.at(-1)?.Message;
  const progress = progressOf(step);
  const note = drop?.text ?? instance.note ?? step ?? (errorOf(instance) || settingsOf(instance));
  const isMaster = role === 'master' || role === 'primary' || (role === 'co-master' && !instance.ReadOnly);
  const classes = ['card', state.level, isMaster && 'master', hue !== undefined && 'tinted', isChanged && 'changed', instance.fence && 'former', drop && (drop.operation ? 'valid' : 'invalid')];
  return (
    <div
      role="treeitem"
      class={classes.filter(Boolean).join(' ')}
      style={{ left: `${x}px`, top: `${y}px`, width: `${width}px`, height: `${cardHeight}px`, '--hue': hue }}
      aria-level={level}
      aria-selected={isSelected}
      aria-expanded={replicas > 0 ? !isFolded : undefined}
      tabIndex={isCurrent ? 0 : -1}
      draggable={isDraggable}
      data-name={name}
      onClick={() => actions.current?.select(name)}
    >
      <div class="card-name">
        <Symbol level={state.level} />
        <span class="host" title={name}>{shortName(name)} </span>
      </div>
      <div class="card-marks">
        <span class="role">{role} </span>
        {isChanged && <em>changed </em>}
        {state.level !== 'ok' && <strong>{state.text} </strong>}
        {marks && <span title={marks}>{marks} </span>}
      </div>
      <div class="card-values">
        {Object.entries(valuesOf(instance)).map(([label, value]) => value && <span key={label} data-label={label} data-value={value}>{value} </span>)}
      </div>
      {note && <div class="card-note" title={note}>{note}</div>}
      {instance.running && <progress aria-label="An operation is running" value={progress} />}
      {replicas > 0 && (
        <span
          class="fold"
          aria-hidden="true"
          title={isFolded ? `Show ${count(hidden, 'replica')}` : 'Hide its replicas'}
          onClick={(event) => {
            event.stopPropagation();
            actions.current?.fold(name);
          }}
        >
          {isFolded ? `+${hidden}` : '−'}
        </span>
      )}
    </div>
  );
}
