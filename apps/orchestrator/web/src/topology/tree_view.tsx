// The live tree of a cluster: cards of instances over the lines between them.
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { count } from '../text.ts';
import { Symbol } from '../parts/symbol.tsx';
import { marksOf, meaningOf, roleOf, stateOf, type TreeInstance } from './instance_state.ts';
import { cardHeight, layOut, type Layout, type Place } from './layout.ts';
import { arrowheadOf, linksOf } from './links.ts';

interface Props {
  instances: TreeInstance[];
  colouring: 'state' | 'data-centre';
  label?: string;
  changed?: ReadonlySet<string>; // names of those that are marked so
  selected?: string;
  onSelect?: (name: string) => void;
}

interface CardProps {
  place: Place;
  layout: Layout;
  hue: number | undefined; // of its data centre
  isChanged: boolean;
  isSelected: boolean;
  isCurrent: boolean; // where the keyboard is
  isFolded: boolean;
  onSelect: () => void;
  onFold: () => void;
}

function Card({ place, layout, hue, isChanged, isSelected, isCurrent, isFolded, onSelect, onFold }: CardProps) {
  const { instance, name, level, replicas, hidden } = place;
  const state = stateOf(instance);
  const role = roleOf(instance);
  const marks = marksOf(instance);
  return (
    <div
      role="treeitem"
      class={`card ${state.level}${hue === undefined ? '' : ' tinted'}${isChanged ? ' changed' : ''}`}
      style={{ left: `${place.x}px`, top: `${place.y}px`, width: `${layout.cardWidth}px`, height: `${cardHeight}px`, '--hue': hue }}
      aria-level={level}
      aria-selected={isSelected}
      aria-expanded={replicas > 0 ? !isFolded : undefined}
      tabIndex={isCurrent ? 0 : -1}
      data-name={name}
      onClick={onSelect}
    >
      <div class="card-name">
        <Symbol level={state.level} />
        <span class="host" title={name}>{name} </span>
        {role && <span class="role">{role} </span>}
      </div>
      <div class="card-marks">
        {isChanged && <em>changed </em>}
        {state.level !== 'ok' && <strong>{state.text} </strong>}
        {marks.map((mark) => (
          <span key={mark} title={meaningOf(mark)}>{mark} </span>
        ))}
      </div>
      {replicas > 0 && (
        <span
          class="fold"
          aria-hidden="true"
          title={isFolded ? `Show ${count(hidden, 'replica')}` : 'Fold its replicas'}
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

// How wide the element is, now and later.
function useWidth() {
  const element = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  useEffect(() => {
    if (!element.current) return;
    const observer = new ResizeObserver(([entry]) => entry && setWidth(Math.floor(entry.contentRect.width)));
    observer.observe(element.current);
    return () => observer.disconnect();
  }, []);
  return { element, width };
}

// Arrows move as in any ARIA tree. Source: WAI-ARIA Authoring Practices, "Tree View".
function target(places: Place[], at: number, key: string, isFolded: boolean): Place | 'fold' | 'unfold' | undefined {
  const place = places[at];
  if (!place) return places[0];
  const isOpen = place.replicas > 0 && !isFolded;
  switch (key) {
    case 'ArrowDown':
      return places[at + 1];
    case 'ArrowUp':
      return places[at - 1];
    case 'Home':
      return places[0];
    case 'End':
      return places.at(-1);
    case 'ArrowRight':
      return isFolded ? 'unfold' : isOpen ? places[at + 1] : undefined;
    case 'ArrowLeft':
      return isOpen ? 'fold' : places.find((each) => each.name === place.parent);
    default:
      return undefined;
  }
}

export function TopologyTree({ instances, colouring, label = 'Topology', changed, selected, onSelect }: Props) {
  const { element, width } = useWidth();
  const [folded, setFolded] = useState<ReadonlySet<string>>(new Set());
  const [current, setCurrent] = useState('');
  const layout = useMemo(() => layOut(instances, folded, width), [instances, folded, width]);
  const links = useMemo(() => linksOf(layout), [layout]);
  const dataCentres = colouring === 'state' ? [] : [...new Set(instances.map((instance) => instance.DataCenter))].filter(Boolean).sort();
  const hues = new Map(dataCentres.map((name, at) => [name, 300 - (240 * at) / dataCentres.length])); // not red, which means trouble
  const currentName = layout.places.some(({ name }) => name === current) ? current : (layout.places[0]?.name ?? '');

  const fold = (name: string) => {
    const next = new Set(folded);
    if (!next.delete(name)) next.add(name);
    setFolded(next);
  };
  const select = (name: string) => {
    setCurrent(name);
    onSelect?.(name);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key === 'Enter' || event.key === ' ') {
      event.preventDefault();
      return select(currentName);
    }
    const at = layout.places.findIndex((place) => place.name === currentName);
    const next = target(layout.places, at, event.key, folded.has(currentName));
    if (next === undefined) return;
    event.preventDefault();
    if (typeof next === 'string') return fold(currentName);
    setCurrent(next.name);
    element.current?.querySelector<HTMLElement>(`[data-name="${CSS.escape(next.name)}"]`)?.focus();
  };

  return (
    <div class="tree" ref={element}>
      {colouring === 'data-centre' && hues.size === 0 && <p class="quiet">No data centre is known: set DataCenterPattern or DetectDataCenterQuery.</p>}
      {width > 0 && (
        <div class="tree-plane" role="tree" aria-label={label} style={{ width: `${layout.width}px`, height: `${layout.height}px` }} onKeyDown={onKeyDown}>
          <svg width={layout.width} height={layout.height} aria-hidden="true">
            {layout.boxes.map((box) => (
              <rect key={`${box.x} ${box.y}`} class="group-box" x={box.x} y={box.y} width={box.width} height={box.height} rx={11} />
            ))}
            {links.map((link) => (
              <polyline key={`${link.from} ${link.to} ${link.kind}`} class={`link ${link.kind}`} points={link.points.join(' ')} />
            ))}
            {links.filter(({ kind }) => kind !== 'tree').map((link) => (
              <polygon key={`${link.from} ${link.to}`} class="arrowhead" points={arrowheadOf(link).join(' ')} />
            ))}
          </svg>
          {layout.places.map((place) => (
            <Card
              key={place.name}
              place={place}
              layout={layout}
              hue={hues.get(place.instance.DataCenter)}
              isChanged={changed?.has(place.name) ?? false}
              isSelected={place.name === selected}
              isCurrent={place.name === currentName}
              isFolded={folded.has(place.name)}
              onSelect={() => select(place.name)}
              onFold={() => fold(place.name)}
            />
          ))}
        </div>
      )}
    </div>
  );
}
