// The changes of a cluster, and the cluster at two moments side by side.
import { useRef, useState } from 'preact/hooks';
import type { TopologyEvent } from '../api_types.ts';
import { Empty, Heading, Loaded } from '../parts/page_parts.tsx';
import { Table } from '../parts/table.tsx';
import { useResource } from '../resource.ts';
import { clusterAddress, clusterTitle, dayAndClock } from '../text.ts';
import { differences, latestChanges, membersAt, momentsOf, openingMoment, treeInstanceOf, withoutDetours, type Members } from '../topology/history.ts';
import { TopologyTree } from '../topology/tree_view.tsx';

interface SideProps {
  title: string;
  moments: string[];
  moment: string;
  members: Members;
  changed: ReadonlySet<string>;
  onChoose: (moment: string) => void;
}

// A whole failover happens within one second.
const preciseTime = (at: string): string => dayAndClock(at, 'milliseconds');

function Side({ title, moments, moment, members, changed, onChoose }: SideProps) {
  const position = moments.indexOf(moment);
  return (
    <section class="panel">
      <header>
        <h2>{title}</h2>
        <time dateTime={moment}>{preciseTime(moment)}</time>
        <span class="quiet">{position + 1} of {moments.length}</span>
      </header>
      <input
        type="range"
        max={moments.length - 1}
        value={position}
        aria-label={title}
        aria-valuetext={preciseTime(moment)}
        onInput={(event) => onChoose(moments[event.currentTarget.valueAsNumber] ?? moment)}
      />
      <TopologyTree label={title} instances={[...members.values()].map(treeInstanceOf)} colouring="state" changed={changed} />
    </section>
  );
}

const mostEvents = 30;

function Events({ events, onCompare }: { events: TopologyEvent[]; onCompare: (moments: { from: string; to: string }) => void }) {
  const changes = latestChanges(events, mostEvents);
  return (
    <section class="panel">
      <h2>Latest events</h2>
      {changes.length === 0 ? (
        <p class="quiet">Nothing has changed since the cluster was discovered.</p>
      ) : (
        <Table
          rows={changes}
          keyOf={({ to }) => to}
          columns={{
            Time: ({ to }) => <time dateTime={to}>{preciseTime(to)}</time>,
            Event: ({ found }) => found.map(({ name, text }) => `${name} ${text}`).join('; '),
            Topology: ({ from, to }) => <button type="button" class="secondary" onClick={() => onCompare({ from, to })}>Compare</button>,
          }}
        />
      )}
    </section>
  );
}

function Comparison({ events }: { events: TopologyEvent[] }) {
  const [chosen, setChosen] = useState({ from: '', to: '' });
  const trees = useRef<HTMLDivElement>(null);
  const compare = (moments: typeof chosen) => {
    setChosen(moments);
    trees.current?.scrollIntoView({ block: 'nearest' });
  };
  const moments = momentsOf(events);
  const latest = moments.at(-1);
  if (latest === undefined) return <Empty>Nothing is recorded yet. During an upgrade, recording starts when all nodes run the new version.</Empty>;
  const from = moments.includes(chosen.from) ? chosen.from : (openingMoment(moments) ?? latest);
  const to = moments.includes(chosen.to) ? chosen.to : latest;
  const [before, after] = [membersAt(events, from), membersAt(events, to)];
  // Changes are told in the order of time, also when the sliders have crossed.
  const found = moments.indexOf(from) <= moments.indexOf(to) ? differences(before, after) : differences(after, before);
  const changed = new Set(found.map(({ name }) => name));
  return (
    <>
      <Events events={events} onCompare={compare} />
      <div ref={trees} class="side-by-side">
        <Side title="From" moments={moments} moment={from} members={before} changed={changed} onChoose={(moment) => setChosen({ ...chosen, from: moment })} />
        <Side title="To" moments={moments} moment={to} members={after} changed={changed} onChoose={(moment) => setChosen({ from, to: moment === latest ? '' : moment })} />
      </div>
      <section class="panel" aria-live="polite">
        <h2>What changed</h2>
        {found.length === 0 ? (
          <p class="quiet">Nothing between these two moments.</p>
        ) : (
          <ul>
            {found.map(({ name, text }) => (
              <li key={name}>
                <span class="host">{name}</span> {text}
              </li>
            ))}
          </ul>
        )}
      </section>
    </>
  );
}

export function HistoryPage({ hint }: { hint: string }) {
  const cluster = useResource('/clusters/{clusterHint}', { clusterHint: hint }).value;
  const history = useResource('/clusters/{clusterHint}/history', { clusterHint: hint });
  return (
    <>
      <Heading title={`History of ${cluster ? clusterTitle(cluster) : hint}`}>{cluster && <a href={clusterAddress(cluster)}>As it is now</a>}</Heading>
      <Loaded from={history}>{(events) => <Comparison events={withoutDetours(events)} />}</Loaded>
    </>
  );
}
