// Asks the routes that openapi.json describes.
import type { ActionPath, Answer, Problem, ReadPath, Values } from './api_types.ts';
import { reloadCaller } from './changes.ts';
import { urlPrefix } from './navigation.ts';

export function urlOf(path: ReadPath | ActionPath, values: Values = {}): string {
  const rest = Object.entries(values).filter(([name, value]) => value !== '' && !path.includes(`{${name}}`));
  const query = rest.map(([name, value]) => `${name}=${encodeURIComponent(value)}`).join('&');
  const filled = path.replace(/\{(\w+)\}/g, (_, name: string) => encodeURIComponent(values[name] ?? ''));
  return `${urlPrefix}/api/v3${filled}${query && '?'}${query}`;
}

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

// No leader has answered the request, which may or may not have taken effect.
export class NoAnswerError extends Error {}

export class ProblemError extends Error {
  constructor(
    title: string,
    readonly refusal: Problem['refusal'],
  ) {
    super(title);
  }
}

async function exchange(url: string, request: RequestInit, withoutAnswer: string): Promise<unknown> {
  const response = await fetch(url, request).catch(() => Promise.reject(new NoAnswerError(withoutAnswer)));
  const answer: unknown = await response.json().catch(() => null);
  if (response.ok && answer !== null) return answer;
  if (response.ok) throw new NoAnswerError(withoutAnswer);
  if (request.method === 'POST' && [401, 403].includes(response.status)) reloadCaller();
  const { title = `The server answered with status ${response.status}`, kind = '', refusal } = (answer ?? {}) as Partial<Problem>;
  const lacksLeader = [502, 503, 504].includes(response.status) || ['unavailable', 'outcome-unknown'].includes(kind);
  throw lacksLeader ? new NoAnswerError(title) : new ProblemError(title, refusal);
}

// Both throw errors that can be shown as they are.
export async function ask<Path extends ReadPath>(path: Path, values?: Values): Promise<Answer<Path>> {
  const request = { signal: AbortSignal.timeout(15_000) };
  return (await exchange(urlOf(path, values), request, 'The server cannot be reached')) as Answer<Path>;
}

export async function post(path: ActionPath, values: Values, body: object): Promise<unknown> {
  const request = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) };
  return exchange(urlOf(path, values), request, 'The server cannot be reached; whether it was done is not known');
}
