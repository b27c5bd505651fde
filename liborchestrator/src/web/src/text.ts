// Turns values into short texts.
import type { ClusterInfo, Key } from './api_types.ts';

export const nameOf = (key: Key | null): string => (key?.Hostname ? `${key.Hostname}:${key.Port}` : '');

// The completed share of a copy, from a line such as "copied 120 of about 480 MiB". The total is an estimate.
export function progressOf(message = ''): number | undefined {
  const [, done, total] = /^copied (\d+) of (?:about )?([1-9]\d*)/.exec(message) ?? [];
  return total ? Math.min(1, Number(done) / Number(total)) : undefined;
}

export function count(number: number, one: string, many = `${one}s`): string {
  return `${number.toLocaleString('en')} ${number === 1 ? one : many}`;
}

// "0.4 s", "12 s", "3 min 20 s", "2 h 5 min", "4 d 2 h"
export function duration(milliseconds: number): string {
  if (milliseconds < 1_000) return `${Math.round(milliseconds)} ms`;
  if (milliseconds < 10_000) return `${(milliseconds / 1_000).toFixed(1)} s`;
  const seconds = Math.round(milliseconds / 1_000);
  const units: [number, string][] = [[86_400, 'd'], [3_600, 'h'], [60, 'min'], [1, 's']];
  const largest = units.findIndex(([size]) => seconds >= size);
  const parts: string[] = [];
  let rest = seconds;
  for (const [size, name] of units.slice(largest, largest + 2)) {
    const number = Math.floor(rest / size);
    rest -= number * size;
    if (number > 0) parts.push(`${number} ${name}`);
  }
  return parts.join(' ');
}

// The server writes "2026-11-24 05:35:00" in UTC, or RFC 3339.
export function timeOf(text: string): Date | undefined {
  const date = new Date(text.includes('T') ? text : `${text.replace(' ', 'T')}Z`);
  return text === '' || Number.isNaN(date.getTime()) ? undefined : date;
}

const two = (number: number): string => String(number).padStart(2, '0');

export function clock(time: Date): string {
  return `${two(time.getHours())}:${two(time.getMinutes())}:${two(time.getSeconds())}`;
}

// The viewer's time zone at that moment: "UTC", "UTC+1", "UTC-3:30"
export function zone(time: Date): string {
  const offset = -time.getTimezoneOffset();
  const minutes = Math.abs(offset) % 60;
  return offset === 0 ? 'UTC' : `UTC${offset > 0 ? '+' : '-'}${Math.floor(Math.abs(offset) / 60)}${minutes ? `:${two(minutes)}` : ''}`;
}

// "2026-11-24 06:35:00 UTC+1"
export function dayAndClock(text: string, precision: 'seconds' | 'milliseconds' = 'seconds'): string {
  const time = timeOf(text);
  if (!time) return '';
  const fraction = precision === 'seconds' ? '' : `.${String(time.getMilliseconds()).padStart(3, '0')}`;
  return `${time.getFullYear()}-${two(time.getMonth() + 1)}-${two(time.getDate())} ${clock(time)}${fraction} ${zone(time)}`;
}

// By alias where there is one: the name changes with each failover.
export function recoveriesAddress({ ClusterAlias: alias, ClusterName: name }: ClusterInfo): string {
  return alias && alias !== name ? `audit-recovery/alias/${encodeURIComponent(alias)}` : `audit-recovery/cluster/${encodeURIComponent(name)}`;
}

export function clusterAddress(cluster: ClusterInfo): string {
  const { ClusterName: name, ClusterAlias: alias } = cluster;
  return alias && alias !== name ? `cluster/alias/${encodeURIComponent(alias)}` : `cluster/${encodeURIComponent(name)}`;
}

// Its cluster, with its drawer open.
export const instanceAddress = (key: Key): string => `cluster/instance/${encodeURIComponent(key.Hostname)}/${key.Port}?open`;

export const byName = new Intl.Collator('en', { numeric: true }).compare;

export const clusterTitle = (cluster: ClusterInfo): string => cluster.ClusterAlias || cluster.ClusterName;

// A first word that may be a name, such as db1:3306 or read_only, keeps its case. No period is added: the text may end
// with a command.
export const sentence = (text: string): string => text.replace(/^(?!orchestrator)[a-z](?=[a-z-]* )/, (letter) => letter.toUpperCase());

// "DeadMasterWithoutReplicas" → "Dead master without replicas"; codes of several capitals stay.
export function words(code: string): string {
  const text = code.replace(/([a-z])([A-Z])/g, '$1 $2').replace(/([A-Z])([A-Z][a-z])/g, '$1 $2');
  return text
    .split(/[ _-]/)
    .map((word, at) => (at === 0 || /^[A-Z]{2}/.test(word) ? word : word.toLowerCase()))
    .join(' ')
    .replace(/^./, (letter) => letter.toUpperCase());
}
