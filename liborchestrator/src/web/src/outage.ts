// When the writes of a cluster stopped and resumed, as far as the record of a recovery shows. Pure.
import type { Recovery, Step } from './api_types.ts';
import { isForced, isTakeover } from './recovery_result.ts';
import { duration, nameOf, words } from './text.ts';
import { momentOf, startOf, timeline } from './timeline.ts';
import type { Milestone } from './topology/aftermath.ts';

export interface Outage {
  milestones: Milestone[];
  withoutWrites: string; // empty if it is not known, or no master was made writable
}

// A dead master has failed between a ping that it answered and the detection. Any other one may have answered pings
// while it could not commit. Source: recovery/certificate.cpp.
function lastSignOfLife({ AnalysisEntry: entry, Certificate: certificate }: Recovery, detected: number): number | undefined {
  const at = Date.parse(certificate?.SurvivedBefore ?? '');
  return entry.Analysis.startsWith('Dead') && at < detected ? at : undefined;
}

// `downAt` comes from the history; it is much earlier than the first step if the recovery was held.
export function outageOf(recovery: Recovery, steps: Step[], downAt?: number): Outage {
  const { AnalyzedInstanceKey: key, Analysis: analysis } = recovery.AnalysisEntry;
  const began = startOf(steps);
  const done = timeline(steps).filter(({ state }) => state === 'done');
  const promotion = done.find(({ name, text }) => name === 'promote' && /: takes writes( again)?$/.test(text));
  const fence = promotion && done.findLast(({ name, begins }) => name === 'fence' && begins < promotion.begins);

  const detected = downAt ?? (isForced(recovery) ? undefined : began);
  const alive = detected === undefined ? undefined : lastSignOfLife(recovery, detected);
  const fenced = detected === undefined && fence ? began + (isTakeover(recovery) ? fence.begins : momentOf(fence)) : undefined;
  const opened = promotion && began + momentOf(promotion);
  const milestones = [
    { at: alive, text: `${nameOf(key)} still answers` },
    { at: detected, text: `The failure of ${nameOf(key)} is detected: ${words(analysis).toLowerCase()}` },
    { at: began, text: `The ${isTakeover(recovery) ? 'switchover' : 'recovery'} begins` },
    { at: fenced, text: `Writes stop on ${nameOf(key)}` },
    { at: opened, text: `${nameOf(recovery.SuccessorKey) || 'The successor'} is writable` },
  ].filter((each): each is Milestone => each.at !== undefined);

  const stopped = detected ?? fenced;
  if (opened === undefined || stopped === undefined) return { milestones, withoutWrites: '' };
  const least = duration(opened - stopped);
  // The first semi-sync commit also waits for a replica to reconnect, which no step records.
  const most = alive === undefined || recovery.Certificate?.Rule.SemiSync ? undefined : duration(opened - alive);
  if (isTakeover(recovery) || most === least) return { milestones, withoutWrites: `about ${least}` };
  return { milestones, withoutWrites: most ? `between ${least} and ${most}` : `at least ${least}` };
}
