// Data of the server that a page shows and that stays up to date.
import { useEffect, useState } from 'preact/hooks';
import type { Answer, ReadPath, Values } from './api_types.ts';
import { changes, type Topic } from './changes.ts';
import { ask, messageOf, urlOf } from './server.ts';

export interface Resource<T> {
  value?: T;
  error?: string; // of the latest attempt; an earlier value stays
}

// Changes may come many times a second, and large answers cost both sides time.
const shortestPauseMilliseconds = 500;
const pauseByDuration = 3;
const pauseAfterErrorMilliseconds = 2_000;
// After this wait for an answer, the one that is shown is marked as old.
const lateMilliseconds = 3_000;

// After which changes an answer may be another one.
const topicsOf: Record<ReadPath, Topic[]> = {
  '/annotations': ['annotations', 'topology'],
  '/audit': ['audit'],
  '/automation': ['recoveries'],
  '/blocked-recoveries': ['recoveries', 'findings'],
  '/caller': ['group'],
  '/changes': [],
  '/clusters': ['topology', 'annotations'],
  '/clusters/{clusterHint}': ['topology', 'annotations'],
  '/clusters/{clusterHint}/explanation': ['findings', 'annotations', 'recoveries'],
  '/clusters/{clusterHint}/readiness': ['topology', 'annotations', 'findings', 'recoveries', 'stores', 'state'],
  '/clusters/{clusterHint}/history': ['state'],
  '/clusters/{clusterHint}/instances': ['topology', 'annotations'],
  '/clusters/{clusterHint}/site': [],
  '/detections': ['recoveries'],
  '/display': ['group'],
  '/event-log': [],
  '/findings': ['findings', 'annotations', 'group'],
  '/former-masters': ['topology', 'recoveries'],
  '/group/members': ['group'],
  '/group/report': ['group'],
  '/hooks': [],
  '/instances': ['topology'],
  '/instances/{host}/{port}/copy-check': [],
  '/node': ['group'],
  '/openapi.json': [],
  '/operation-history': ['state'],
  '/operation/{operationId}': ['state'],
  '/operations': ['topology'],
  '/overview': ['topology', 'annotations'],
  '/problems': ['topology', 'annotations'],
  '/readiness': ['topology', 'annotations', 'findings', 'recoveries', 'stores', 'state'],
  '/recoveries': ['recoveries'],
  '/recoveries/{uid}/candidates': ['recoveries'],
  '/recoveries/{uid}/steps': ['recoveries', 'progress', 'state'],
  '/stores': ['stores'],
  '/clusters/{clusterHint}/stores': ['stores'],
  '/what-if': ['topology', 'annotations', 'recoveries'],
};

class Loader<T> {
  private isOver = false;
  private isLoading = false;
  private hasAnswer = false;
  private wants = 0;
  private earliest = 0;
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly fetch: () => Promise<T>,
    private readonly show: (next: Resource<T>) => void,
  ) {}

  // Now, or as soon as the latest answer is old enough.
  want(): void {
    ++this.wants;
    if (this.isLoading || this.isOver) return;
    clearTimeout(this.timer);
    this.timer = setTimeout(() => void this.load(), Math.max(0, this.earliest - performance.now()));
  }

  end(): void {
    this.isOver = true;
    clearTimeout(this.timer);
  }

  private async load(): Promise<void> {
    const answered = this.wants;
    this.isLoading = true;
    const begun = performance.now();
    if (this.hasAnswer) this.timer = setTimeout(() => this.show({ error: 'The server is slow to answer, so this page is out of date' }), lateMilliseconds);
    const next = await this.fetch().then(
      (value): Resource<T> => ({ value, error: '' }),
      (error: unknown): Resource<T> => ({ error: messageOf(error) }),
    );
    clearTimeout(this.timer);
    this.isLoading = false;
    this.hasAnswer = true;
    const duration = performance.now() - begun;
    // A late answer may be old when it arrives, so no pause follows it.
    const interval = Math.min(pauseByDuration * duration, lateMilliseconds);
    this.earliest = begun + (next.error ? pauseAfterErrorMilliseconds : Math.max(shortestPauseMilliseconds, interval));
    if (!this.isOver) this.show(next);
    if (this.wants !== answered || next.error) this.want();
  }
}

const nothingYet = {};

// Values of null ask nothing.
export function useResource<Path extends ReadPath>(path: Path, values: Values | null = {}): Resource<Answer<Path>> {
  const url = values && urlOf(path, values);
  const [shown, setShown] = useState<{ url: string | null; resource: Resource<Answer<Path>> }>({ url, resource: {} });
  useEffect(() => {
    if (!values) return;
    const loader = new Loader(
      () => ask(path, values),
      (next) => setShown((before) => ({ url, resource: before.url === url ? { ...before.resource, ...next } : next })),
    );
    loader.want();
    const ends = topicsOf[path].map((topic) => changes[topic].subscribe(() => loader.want()));
    return () => {
      loader.end();
      for (const end of ends) end();
    };
  }, [url]);
  return shown.url === url ? shown.resource : nothingYet;
}
