// What became of a recovery, in a few words.
import type { Recovery } from './api_types.ts';
import { count, words } from './text.ts';
import type { State } from './topology/instance_state.ts';

export const isTakeover = ({ AnalysisEntry: entry }: Recovery): boolean => entry.CommandHint === 'graceful-master-takeover';

export function resultOf(recovery: Recovery): State {
  const kind = isTakeover(recovery) ? 'switchover' : 'recovery';
  if (recovery.RecoveryEndTimestamp === '') return { level: 'notice', text: `${kind} running` };
  if (!recovery.IsSuccessful) return { level: 'critical', text: `${kind} failed` };
  const { AllErrors: errors, LostReplicas: lost, Certificate: certificate } = recovery;
  const isBounded = certificate?.Verdict === 'BOUNDED';
  const hasLoss = isBounded && Boolean(certificate.Missing);
  const reservations = [
    errors?.length && count(errors.length, 'error'),
    lost.length && `${count(lost.length, 'replica')} lost`,
    isBounded && (hasLoss ? 'transactions lost' : 'last commits may be lost'),
    certificate?.ProvisionalUntil && 'verdict provisional',
    certificate?.Verdict === 'UNKNOWN' && 'data loss unknown',
  ].filter(Boolean);
  const level = reservations.length > 0 ? 'warning' : 'ok';
  return { level: hasLoss ? 'critical' : level, text: [isTakeover(recovery) ? 'switched over' : 'recovered', ...reservations].join(', ') };
}

// Earlier releases recorded an operator's order only in the evidence.
export const isForced = ({ AnalysisEntry: entry }: Recovery): boolean => Boolean(entry.CommandHint) || (entry.Evidence?.[0] ?? '').startsWith('presumed dead');

export function causeOf(recovery: Recovery): string {
  if (isTakeover(recovery)) return 'Switchover';
  if (recovery.AnalysisEntry.Analysis === 'NoWriteableMasterStructureWarning') return 'Read-only master';
  return isForced(recovery) ? 'Forced by an operator' : words(recovery.AnalysisEntry.Analysis);
}

// Empty if no request is recorded.
export function requesterOf(recovery: Recovery): string {
  const { RequestedBy: user = '', RequestedCommand: command } = recovery.AnalysisEntry;
  if (command) return `${user || 'an operator'} (${command})`;
  return isForced(recovery) ? 'an operator' : '';
}

export const recoveryAddress = (recovery: Recovery): string => `audit-recovery/uid/${encodeURIComponent(recovery.UID)}`;
