// Takes an operation from its dry run through the confirmation to its result.
import { useLayoutEffect, useState } from 'preact/hooks';
import type { ClusterInfo, DrainAnswer, Instance, Key, OperationAnswer, OperationStep } from '../api_types.ts';
import { ask, messageOf, NoAnswerError, post, ProblemError } from '../server.ts';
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
  | { name: 'running'; steps: OperationStep[]; interruption?: string }; // why the request is being repeated

// The replicas are the candidates of a switchover.
export function masterAndReplicas({ ClusterName: name }: ClusterInfo, instances: Instance[]) {
  return { master: instances.find((each) => nameOf(each.Key) === name), replicas: instances.filter((each) => nameOf(each.MasterKey) === name).map((each) => each.Key) };
}

export const isSwitchover = ({ operation }: OperationRequest): boolean => operation === 'graceful-master-takeover-auto';

// The master may have been replaced since the dialog was opened. The result is always a new object.
export async function withPresentMaster(request: OperationRequest): Promise<OperationRequest> {
  if (!isSwitchover(request) && request.operation !== 'switch-site') return { ...request };
  const hint = { clusterHint: nameOf(request.instance) };
  const { master, replicas } = masterAndReplicas(...(await Promise.all([ask('/clusters/{clusterHint}', hint), ask('/clusters/{clusterHint}/instances', hint)])));
  return { ...request, instance: master?.Key ?? request.instance, ...(request.candidates && { candidates: replicas }) };
}

const pollMilliseconds = 250;
const repeatMilliseconds = 1_000;
const mostAttempts = 60;

async function sendDrain(path: '/drain' | '/undrain', instance: Key, body: object): Promise<OperationAnswer> {
  const { report, ...rest } = (await post(path, {}, { ...body, instances: nameOf(instance) })) as DrainAnswer;
  return { ...rest, report: { End: 'done', SuccessorKey: null, Lines: report.Steps, Warnings: report.Warnings, Errors: [], Steps: [], Statements: [], Tree: '' } };
}

async function send(request: OperationRequest, body: object): Promise<OperationAnswer> {
  const { operation, instance, destination, options } = request;
  if (operation === 'drain' || operation === 'undrain') return sendDrain(`/${operation}`, instance, body);
  const values = { operation, host: instance.Hostname, port: instance.Port, ...(destination && { designatedHost: destination.Hostname, designatedPort: destination.Port }) };
  const path = destination ? '/operations/{operation}/{host}/{port}/{designatedHost}/{designatedPort}' : '/operations/{operation}/{host}/{port}';
  return (await post(path, values, { ...options, ...(isSwitchover(request) && { expectedMaster: nameOf(instance) }), ...body })) as OperationAnswer;
}

// The group runs a request with an id once, so a repetition only gets its outcome from the next leader.
async function sendUntilAnswered(request: OperationRequest, body: { id: string }, onRepeat: (cause: string) => void): Promise<OperationAnswer> {
  for (let attempt = 1; ; ++attempt) {
    try {
      return await send(request, body);
    } catch (error) {
      // A group keeps no ids until all of its nodes are known to support them. Without an id, a request must not be repeated.
      if (error instanceof ProblemError && error.refusal === 'incomplete-upgrade') return send(request, { ...body, id: undefined });
      if (!(error instanceof NoAnswerError)) throw error;
      if (attempt === mostAttempts) throw new Error(`The outcome is not known. Look for the id ${body.id} under Recent operations. Last attempt: ${error.message}`, { cause: error });
      onRepeat(error.message);
    }
    await new Promise((resolve) => setTimeout(resolve, repeatMilliseconds));
  }
}

// A new `request` or `overrides` object makes a new dry run. An operation that only reads runs at once.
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
    const id = `web-${crypto.getRandomValues(new Uint32Array(2)).join('-')}`;
    setStage({ name: 'running', steps: [] });
    const poll = async () => {
      const steps = (await ask('/operations').catch(() => [])).find((each) => each.Tag === id || each.Id === id)?.Steps;
      setStage((now) => (steps && now.name === 'running' ? { name: 'running', steps } : now));
    };
    const timer = setInterval(() => void poll(), pollMilliseconds);
    try {
      const body = { ...overrides, id, tag: id, expectedTopology };
      const answer = await sendUntilAnswered(request, body, (interruption) => setStage({ name: 'running', steps: [], interruption }));
      setStage({ name: 'done', answer });
    } catch (error) {
      setStage({ name: 'failed', error: messageOf(error) });
    }
    clearInterval(timer);
  };
  return { stage, confirm };
}
