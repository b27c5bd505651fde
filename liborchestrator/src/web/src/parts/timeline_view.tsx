// The steps of a recovery, each with a bar that says when it was done.
import type { Step } from '../api_types.ts';
import { stepTitle } from '../steps.ts';
import { duration } from '../text.ts';
import { momentOf, timeline, type Row } from '../timeline.ts';
import type { Level } from '../topology/instance_state.ts';
import { Symbol } from './symbol.tsx';

const levels: Record<Row['state'], Level> = { done: 'ok', failed: 'critical', running: 'notice', note: 'ok' };

function Bar({ row, total }: { row: Row; total: number }) {
  if (row.ends === undefined || total === 0) return <span class="bar" />;
  const percent = (milliseconds: number): string => `${((100 * milliseconds) / total).toFixed(2)}%`;
  return (
    <span class="bar" aria-hidden="true">
      <i class={row.state} style={{ left: percent(row.begins), width: percent(row.ends - row.begins) }} />
    </span>
  );
}

function Description({ row: { name, text, state, begins, ends, times } }: { row: Row }) {
  return (
    <span class="step">
      <strong>{stepTitle(name)}</strong> {text} {times && <span class="quiet">({times} times)</span>}
      {/* It changes every second, which a screen reader must not announce. */}
      {state === 'running' && ends !== undefined && <em aria-live="off">running for {duration(ends - begins)}</em>}
    </span>
  );
}

export function TimelineView({ steps }: { steps: Step[] }) {
  const rows = timeline(steps);
  const total = Math.max(0, ...rows.map((row) => row.ends ?? 0));
  const [longest, ...others] = rows.filter((row) => row.state === 'running');
  return (
    <>
      <div aria-live="polite">
        {longest && (
          <p class="now">
            Now: <Description row={longest} />
            {others.length > 0 && `, and ${others.length} more`}
          </p>
        )}
      </div>
      <ol class="timeline" aria-label="Steps">
        {rows.map((row, at) => (
          <li key={at} aria-current={row.state === 'running' ? 'step' : undefined}>
            <span class="offset">+{duration(momentOf(row))}</span>
            <Symbol level={levels[row.state]} />
            <Description row={row} />
            <Bar row={row} total={total} />
          </li>
        ))}
      </ol>
    </>
  );
}
