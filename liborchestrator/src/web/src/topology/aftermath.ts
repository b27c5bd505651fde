// What happened to the servers of a cluster from a failure until all were back. Pure.
import type { TopologyEvent } from '../api_types.ts';
import { nameOf } from '../text.ts';
import { differences, membersAt, momentsOf, type Members } from './history.ts';

export interface Aftermath {
  changes: { at: number; text: string }[];
  missing: string[]; // the servers that are not back
  wholeAt: number | undefined;
}

function isInService(event: TopologyEvent | undefined, members: Members): boolean {
  if (!event?.isReachable) return false;
  return nameOf(event.master) === '' ? !event.isReadOnly : event.isReplicating && members.has(nameOf(event.master));
}

// Times are in milliseconds. There is no result if the history does not reach back to a moment when the failed server
// answered.
export function aftermathOf(events: TopologyEvent[], failed: string, began: number): Aftermath | undefined {
  const moments = momentsOf(events);
  const calm = moments.findLast((moment) => Date.parse(moment) < began && membersAt(events, moment).get(failed)?.isReachable);
  if (!calm) return undefined;
  const original = membersAt(events, calm);
  const expected = [...original.keys()].filter((name) => name === failed || isInService(original.get(name), original));
  const result: Aftermath = { changes: [], missing: [failed], wholeAt: undefined };
  let before = original;
  for (const moment of moments.slice(moments.indexOf(calm) + 1)) {
    const [at, now] = [Date.parse(moment), membersAt(events, moment)];
    // A failure is recorded after the next probe, when its recovery may have begun.
    const isFailure = (name: string) => before === original && name === failed && now.get(name)?.isReachable === false;
    result.changes.push(...differences(before, now).map(({ name, text }) => ({ at: isFailure(name) ? Math.min(at, began) : at, text: `${name} ${text}` })));
    result.missing = expected.filter((name) => !isInService(now.get(name), now));
    const masters = [...now.values()].filter((each) => nameOf(each.master) === '').length;
    if (result.missing.length === 0 && masters <= 1 && result.changes.length > 0) return { ...result, wholeAt: at };
    before = now;
  }
  return result;
}
