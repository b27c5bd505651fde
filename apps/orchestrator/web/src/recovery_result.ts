// What became of a recovery, in a few words.
import type { Recovery } from './api_types.ts';
import { count, words } from './text.ts';
import type { State } from './topology/instance_state.ts';

export function resultOf(recovery: Recovery): State {
  if (recovery.RecoveryEndTimestamp === '') return { level: 'notice', text: 'recovery running' };
  if (!recovery.IsSuccessful) return { level: 'critical', text: 'recovery failed' };
  const { AllErrors: errors, LostReplicas: lost, Certificate: certificate } = recovery;
  const reservations = [
    errors?.length && count(errors.length, 'error'),
    lost.length && `${count(lost.length, 'replica')} lost`,
    certificate?.ProvisionalUntil && 'verdict provisional',
    certificate?.Verdict === 'UNKNOWN' && 'data loss unknown',
  ].filter(Boolean);
  return { level: reservations.length > 0 ? 'warning' : 'ok', text: ['recovered', ...reservations].join(', ') };
}

// An operator's order is recorded as the death of the master, with this evidence. Source: supervisor/requests.cpp.
export function causeOf({ AnalysisEntry: { Analysis: code, Evidence: evidence } }: Recovery): string {
  return evidence?.[0]?.startsWith('presumed dead') ? 'Forced by an operator' : words(code);
}

export const recoveryAddress = (recovery: Recovery): string => `audit-recovery/uid/${encodeURIComponent(recovery.UID)}`;
