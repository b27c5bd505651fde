// Takes an operation from its dry run through the confirmation to its result.
import { useLayoutEffect, useState } from 'preact/hooks';
import type { DrainAnswer, Key, OperationAnswer, OperationStep } from '../api_types.ts';
import { ask, messageOf, post } from '../server.ts';
import { nameOf } from '../text.ts';
import { entryOf, type OperationName } from './catalog.ts';

export interface OperationRequest {
  operation: OperationName;
  instance: Key; // of a takeover: the master
  destination?: Key;
  candidates?: Key[]; // of a takeover: the dialog offers them as the destination
  options?: Record<string, string>; // value, channel
}

export interface Overrides {
  allow?: string; // names of refusals, separated by commas
  acceptDataLoss?: boolean;
}

export type Stage =
  | { name: 'checking' }
  | { name: 'refused' | 'failed'; error: string }
  | { name: 'planned' | 'done'; answer: OperationAnswer }
  | { name: 'running'; steps: OperationStep[] };

export const isSwitchover = ({ operation }: OperationRequest): boolean => operation === 'graceful-master-takeover-auto';

const pollMilliseconds = 250;

async function sendDrain(path: '/drain' | '/undrain', instance: Key, body: object): Promise<OperationAnswer> {
  const { report, ...rest } = (await post(path, {}, { ...body, instances: nameOf(instance) })) as DrainAnswer;
  return { ...rest, report: { End: 'done', SuccessorKey: null, Lines: report.Steps, Warnings: report.Warnings, Errors: [], Steps: [], Statements: [], Tree: '' } };
}

export async function send({ operation, instance, destination, options }: OperationRequest, body: object): Promise<OperationAnswer> {
  if (operation === 'drain' || operation === 'undrain') return sendDrain(`/${operation}`, instance, body);
  const values = { operation, host: instance.Hostname, port: instance.Port, ...(destination && { designatedHost: destination.Hostname, designatedPort: destination.Port }) };
  const path = destination ? '/operations/{operation}/{host}/{port}/{designatedHost}/{designatedPort}' : '/operations/{operation}/{host}/{port}';
  return (await post(path, values, { ...options, ...body })) as OperationAnswer;
}

// A new `overrides` object makes a new dry run. An operation that only reads runs at once.
export function useOperation(request: OperationRequest, overrides: Overrides) {
  const [stage, setStage] = useState<Stage>({ name: 'checking' });
  useLayoutEffect(() => {
    let isWanted = true;
    const reads = entryOf(request.operation).effect === 'reads';
    setStage({ name: 'checking' });
    void send(request, reads ? {} : { ...overrides, dryRun: true })
      .then((answer): Stage => ({ name: reads ? 'done' : 'planned', answer }), (error: unknown): Stage => ({ name: 'refused', error: messageOf(error) }))
      .then((next) => isWanted && setStage(next));
    return () => void (isWanted = false);
  }, [request, overrides]);

  const confirm = async ({ topology: expectedTopology }: OperationAnswer) => {
    const tag = `web-${crypto.getRandomValues(new Uint32Array(2)).join('-')}`;
    setStage({ name: 'running', steps: [] });
    const poll = async () => {
      const steps = (await ask('/operations').catch(() => [])).find((each) => each.Tag === tag)?.Steps;
      setStage((now) => (steps && now.name === 'running' ? { name: 'running', steps } : now));
    };
    const timer = setInterval(() => void poll(), pollMilliseconds);
    try {
      const body = { ...overrides, tag, expectedTopology };
      // A group keeps no operations until each of its nodes has run release 0.8 or later.
      const answer = await send(request, { ...body, id: tag }).catch((error: unknown) => {
        if (!messageOf(error).startsWith('operations are kept once')) throw error;
        return send(request, body);
      });
      setStage({ name: 'done', answer });
    } catch (error) {
      setStage({ name: 'failed', error: messageOf(error) });
    }
    clearInterval(timer);
  };
  return { stage, confirm };
}
