// Finds pages, clusters, instances and tags by what is typed. Source: WAI-ARIA Authoring Practices, "Combobox".
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { go } from '../navigation.ts';
import { useResource } from '../resource.ts';
import { sections } from '../sections.ts';
import { isPaletteOpen } from '../shortcuts.ts';
import { clusterAddress, clusterTitle, instanceAddress, nameOf } from '../text.ts';
import { useMayAdminister, useMayChange } from './action_form.tsx';

interface Entry {
  title: string;
  kind: string;
  address: string;
}

const mostShown = 10;
const fixed: Entry[] = [
  ...sections.map(({ title, address }) => ({ title, address, kind: 'page' })),
  { title: 'Wallboard', address: 'wall', kind: 'page' },
  { title: 'Help and keys', address: 'about', kind: 'page' },
  { title: 'Log in or out', address: 'login', kind: 'action' },
];
const forOperators: Entry[] = [
  { title: 'Discover a server', address: 'discover', kind: 'action' },
  { title: 'Disable or enable automatic recoveries', address: 'status', kind: 'action' },
  { title: 'Publish all masters', address: 'stores', kind: 'action' },
];
const forAdministrators: Entry[] = [{ title: 'Transfer leadership', address: 'group', kind: 'action' }];

function useEntries(text: string): Entry[] {
  const clusters = useResource('/clusters').value ?? [];
  const annotations = useResource('/annotations').value ?? [];
  const instances = useResource('/instances', text.length > 1 ? { s: text } : null).value ?? [];
  const all = [
    ...fixed,
    ...(useMayChange() ? forOperators : []),
    ...(useMayAdminister() ? forAdministrators : []),
    ...clusters.map((cluster) => ({ title: clusterTitle(cluster), kind: 'cluster', address: clusterAddress(cluster) })),
    ...instances.map(({ Key: key }) => ({ title: nameOf(key), kind: 'instance', address: instanceAddress(key) })),
    ...annotations.flatMap(({ key, tags }) => tags.map((tag) => ({ title: `${tag} on ${nameOf(key)}`, kind: 'tag', address: instanceAddress(key) }))),
  ];
  return all.filter(({ title }) => title.toLowerCase().includes(text.toLowerCase())).slice(0, mostShown);
}

export function Palette() {
  const dialog = useRef<HTMLDialogElement>(null);
  const [{ text, at }, setState] = useState({ text: '', at: 0 });
  const entries = useEntries(text.trim());
  useLayoutEffect(() => dialog.current?.showModal(), []);
  const choose = (entry: Entry | undefined) => {
    if (!entry) return;
    dialog.current?.close();
    isPaletteOpen.value = false;
    go(entry.address);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const step = { ArrowDown: 1, ArrowUp: -1, Enter: 0 }[event.key];
    if (step === undefined || entries.length === 0) return;
    event.preventDefault();
    if (step === 0) choose(entries[at]);
    else setState({ text, at: (at + step + entries.length) % entries.length });
  };
  return (
    <dialog ref={dialog} class="palette" aria-label="Go to" onClose={() => (isPaletteOpen.value = false)} onClick={(event) => event.target === dialog.current && dialog.current?.close()}>
      <input
        type="text"
        role="combobox"
        aria-label="Page, cluster, instance or tag"
        placeholder="Page, cluster, instance or tag"
        aria-controls="entries"
        aria-expanded={entries.length > 0}
        aria-activedescendant={entries[at] && `entry-${at}`}
        value={text}
        onInput={(event) => setState({ text: event.currentTarget.value, at: 0 })}
        onKeyDown={onKeyDown}
      />
      <ul id="entries" role="listbox" aria-label="Matches">
        {entries.map((entry, index) => (
          <li key={entry.kind + entry.title} id={`entry-${index}`} role="option" aria-selected={index === at} onClick={() => choose(entry)}>
            {entry.title} <span class="quiet">{entry.kind}</span>
          </li>
        ))}
      </ul>
      {entries.length === 0 && <p class="quiet" role="status">Nothing has such a name.</p>}
    </dialog>
  );
}
