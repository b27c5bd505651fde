// One instance in a tree.
import { shortName } from '../display.ts';
import type { Drop } from '../operations/moves.ts';
import { Symbol } from '../parts/symbol.tsx';
import { count } from '../text.ts';
import { errorOf, marksOf, meaningOf, roleOf, settingsOf, stateOf } from './instance_state.ts';
import { cardHeight, type Place } from './layout.ts';

interface Props {
  place: Place;
  width: number;
  hue: number | undefined; // of its data center
  isChanged: boolean;
  isSelected: boolean;
  isCurrent: boolean; // where the keyboard is
  isFolded: boolean;
  isDraggable: boolean;
  drop: Drop | undefined; // while an instance is being moved
  onSelect: () => void;
  onFold: () => void;
}

const Marks = ({ marks }: { marks: string[] }) => <>{marks.map((mark) => <span key={mark} title={meaningOf(mark)}>{mark} </span>)}</>;

export function Card({ place, width, hue, isChanged, isSelected, isCurrent, isFolded, isDraggable, drop, onSelect, onFold }: Props) {
  const { instance, name, level, replicas, hidden } = place;
  const state = stateOf(instance);
  const role = roleOf(instance);
  const note = drop?.text ?? instance.note ?? errorOf(instance);
  const classes = ['card', state.level, hue !== undefined && 'tinted', isChanged && 'changed', instance.fence && 'former', drop && (drop.operation ? 'valid' : 'invalid')];
  return (
    <div
      role="treeitem"
      class={classes.filter(Boolean).join(' ')}
      style={{ left: `${place.x}px`, top: `${place.y}px`, width: `${width}px`, height: `${cardHeight}px`, '--hue': hue }}
      aria-level={level}
      aria-selected={isSelected}
      aria-expanded={replicas > 0 ? !isFolded : undefined}
      tabIndex={isCurrent ? 0 : -1}
      draggable={isDraggable}
      data-name={name}
      onClick={onSelect}
    >
      <div class="card-name">
        <Symbol level={state.level} />
        <span class="host" title={name}>{shortName(name)} </span>
      </div>
      <div class="card-marks">
        {role && <span class="role">{role} </span>}
        {isChanged && <em>changed </em>}
        {state.level !== 'ok' && <strong>{state.text} </strong>}
        <Marks marks={marksOf(instance)} />
      </div>
      {instance.Version && <div class="card-marks"><Marks marks={settingsOf(instance)} /></div>}
      {note && <div class="card-note" title={note}>{note}</div>}
      {replicas > 0 && (
        <span
          class="fold"
          aria-hidden="true"
          title={isFolded ? `Show ${count(hidden, 'replica')}` : 'Hide its replicas'}
          onClick={(event) => {
            event.stopPropagation();
            onFold();
          }}
        >
          {isFolded ? `+${hidden}` : '−'}
        </span>
      )}
    </div>
  );
}
