// Finds the operations in the text of a remedy. Pure.
import type { Key } from '../api_types.ts';
import { nameOf } from '../text.ts';
import { catalog, entryOf, type OperationName } from './catalog.ts';
import type { OperationRequest } from './use_operation.ts';

// Overrides are not taken over: the dry run shows the refusal, and offers them.
const commandForm = /orchestrator-client ([a-z-]+) ([\w.-]+:\d+)(?: ([\w.-]+):(\d+))?(?: --allow [a-z,-]*[a-z])?(?: --accept-data-loss)?(?! [-']| \S+:\d|\w)/g;
const mentionForm = /\buse ([a-z-]+)/g;

const isOffered = (name: string): name is OperationName => Object.hasOwn(catalog, name) && !entryOf(name as OperationName).value?.isRequired;

// A remedy can quote a server's error, so only operations on the problem's own server count.
export function operationsIn(remedy: string, instance: Key): { requests: OperationRequest[]; isWhole: boolean } {
  const commands = [...remedy.matchAll(commandForm)].filter(([, , server]) => server === nameOf(instance));
  const requests = [...remedy.matchAll(mentionForm), ...commands].flatMap(([, operation = '', , host, port]) =>
    isOffered(operation) ? [{ operation, instance, ...(host && { destination: { Hostname: host, Port: Number(port) } }) }] : [],
  );
  return { requests: [...new Map(requests.map((each) => [each.operation, each])).values()], isWhole: requests.length > 0 && commands[0]?.[0] === remedy };
}
