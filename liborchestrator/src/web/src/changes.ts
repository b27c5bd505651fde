// The stream of changes: which topics have changed, and whether the server is heard at all.
import { signal, type Signal } from '@preact/signals';
import { urlPrefix } from './navigation.ts';

export type Topic = 'topology' | 'findings' | 'recoveries' | 'annotations' | 'group' | 'stores' | 'audit' | 'progress' | 'state';

// Each counts the changes of its topic.
export const changes: Record<Topic, Signal<number>> = {
  topology: signal(0),
  findings: signal(0),
  recoveries: signal(0),
  annotations: signal(0),
  group: signal(0),
  stores: signal(0),
  audit: signal(0),
  progress: signal(0),
  state: signal(0),
};

// No event reports a login or its end. '/caller' follows this topic.
export function reloadCaller(): void {
  changes.group.value++;
}

export type Connection = { state: 'connecting' | 'live' } | { state: 'stale'; since: Date };
export const connection = signal<Connection>({ state: 'connecting' });

const silenceMilliseconds = 6_000; // a little more than the interval of heartbeats
const pauseMilliseconds = 1_000;

let source: EventSource | undefined;
let lastId = '';
let lastHeard = new Date();
let quietSince = 0; // when the present stream was opened or last heard

function isTopic(value: unknown): value is Topic {
  return typeof value === 'string' && value in changes;
}

function isAlive(): void {
  lastHeard = new Date();
  quietSince = lastHeard.getTime();
  if (connection.value.state !== 'live') connection.value = { state: 'live' };
}

function heard(event: MessageEvent<string>): void {
  isAlive();
  lastId = event.lastEventId || lastId;
  const topics: unknown = JSON.parse(event.data);
  for (const topic of Array.isArray(topics) ? topics : []) {
    if (isTopic(topic)) changes[topic].value++;
  }
}

function close(): void {
  source?.close();
  source = undefined;
}

function open(): void {
  const stream = new EventSource(`${urlPrefix}/api/v3/events?lastEventId=${encodeURIComponent(lastId)}`);
  stream.addEventListener('open', isAlive);
  stream.addEventListener('change', heard);
  stream.addEventListener('heartbeat', heard);
  stream.addEventListener('error', () => {
    if (stream === source) connection.value = { state: 'stale', since: lastHeard };
  });
  source = stream;
  quietSince = Date.now();
}

// Browsers open six connections to a server at most, so a tab that nobody sees gives its own back.
function watch(): void {
  if (document.hidden) return close();
  const isSilent = source !== undefined && Date.now() - quietSince > silenceMilliseconds;
  if (isSilent) connection.value = { state: 'stale', since: lastHeard };
  if (isSilent || source?.readyState === EventSource.CLOSED) close();
  if (!source) open();
}

export function followChanges(): void {
  open();
  setInterval(watch, pauseMilliseconds);
  document.addEventListener('visibilitychange', watch);
}
