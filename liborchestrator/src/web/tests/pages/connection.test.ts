// What a page shows when answers are late, or when the leader is lost during an operation. The tests are one story.
import { EventEmitter, once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Instance, Member } from '../../src/api_types.ts';
import { launch } from './browser.ts';
import { execute, holdLocks, Orchestrator, startGroup, startSandbox, until, type Sandbox } from './processes.ts';

type Server = Sandbox['servers'][number];

const nodes = [new Orchestrator(), new Orchestrator(), new Orchestrator()] as const;
let sandbox: Sandbox;
let browser: Browser;
let page: Page;
let first: Server;
let second: Server;

const nameOf = ({ host, port }: Server): string => `${host}:${port}`;
const card = (server: Server) => page.locator(`.card[data-name="${nameOf(server)}"]`);
const dialog = () => page.getByRole('dialog');
const press = (name: string) => dialog().getByRole('button', { name, exact: true }).click();
const live = () => page.getByText('Live', { exact: true });
const writesAreShown = () => page.locator('.banner').getByText('The cluster takes writes');
const fileOf = (name: string): string => join(sandbox.directory, name);
const latestOperations = (node: Orchestrator) => node.ask<{ name: string; state: string }[]>('v3/operation-history');

// Shows the cluster as served by a node with that role, and returns the leader.
async function openOn(role: 'leader' | 'follower'): Promise<Orchestrator> {
  const leader = await until('a node leads, and all servers replicate', async () => {
    const members = await nodes[0].ask<Member[]>('v3/group/members');
    const problems = await nodes[0].ask<Instance[]>('v3/problems');
    return problems.length === 0 && nodes.find((_, at) => members.some((each) => each.name === `node${at}` && each.role === 'leader'));
  });
  const node = nodes.find((each) => (each === leader) === (role === 'leader')) ?? leader;
  await page.goto(node.url(`/web/cluster/instance/${first.host}/${first.port}`));
  await live().waitFor();
  await writesAreShown().waitFor();
  return leader;
}

beforeAll(async () => {
  browser = await launch();
  page = await browser.newPage({ viewport: { width: 1440, height: 1000 } });
  sandbox = await startSandbox('--servers', '2');
  [first, second] = sandbox.servers as [Server, Server];
  const { name, password } = sandbox.accounts.replication;
  await startGroup(sandbox, [...nodes], {
    ReplicationUser: name,
    ReplicationPassword: password,
    PostGracefulTakeoverProcesses: [`cd ${sandbox.directory}; touch reached; until [ -e passed ] || [ ! -e reached ]; do sleep 0.05; done`],
  });
  execute(sandbox, 'CREATE DATABASE app; CREATE TABLE app.t (id INT PRIMARY KEY)');
  for (const { host, port } of sandbox.servers) await until('it is discovered', () => nodes[0].ask(`discover/${host}/${port}`));
}, 120_000);

afterAll(async () => {
  await browser.close();
  await Promise.all(nodes.map((node) => node.stop())).finally(sandbox.end);
}, 60_000);

test('while answers are late the page says so, and afterwards it asks again at once', async () => {
  await openOn('follower');
  const gate = new EventEmitter();
  const opened = once(gate, 'open');
  await page.route(/\/api\/v3\/(?!events)/, (route) => opened.then(() => route.continue()));
  try {
    await page.waitForRequest('**/overview');
    await page.getByText('No current data').waitFor({ timeout: 6_000 });
    expect(await writesAreShown().count()).toBe(0);
    await page.evaluate(() => performance.clearResourceTimings());
  } finally {
    gate.emit('open');
  }
  const pause = await until('the page asks again', () => page.evaluate(() => {
    const [late, next] = performance.getEntriesByType('resource').filter(({ name }) => name.endsWith('/overview'));
    return late && next && { milliseconds: next.startTime - late.startTime - late.duration };
  }));
  expect(pause.milliseconds).toBeLessThan(1_500);
  await live().waitFor();
  await writesAreShown().waitFor();
}, 60_000);

test('a page that has nothing to ask notices a frozen node', async () => {
  const [node] = nodes;
  const other = await browser.newPage();
  await other.goto(node.url('/web/about'));
  await other.getByText('Live', { exact: true }).waitFor();
  node.signal('SIGSTOP');
  await other.getByText('Stale since').waitFor({ timeout: 9_000 }).finally(() => node.signal('SIGCONT'));
  await other.getByText('Live', { exact: true }).waitFor();
  await other.close();
}, 60_000);

// A new group of this release keeps ids, so the refusal is simulated.
test('a group that keeps no ids yet gets the operation without one', async () => {
  await openOn('follower');
  const refusal = { status: 422, json: { title: 'any text', status: 422, kind: 'refused', refusal: 'incomplete-upgrade' } };
  await page.route('**/operations/flush-binary-logs/**', (route) => (route.request().postData()?.includes('"id"') ? route.fulfill(refusal) : route.continue()));
  await card(first).click();
  await page.getByLabel('Operation').selectOption('flush-binary-logs');
  await page.getByRole('button', { name: 'Dry run' }).click();
  const countLogs = (): number => execute(sandbox, 'SHOW BINARY LOGS').split('\n').length;
  const before = countLogs();
  await press('Flush the binary logs');
  await dialog().locator('.message.ok').waitFor();
  expect(countLogs()).toBe(before + 1);
}, 60_000);

test('a switchover whose leader is killed ends with its outcome, and is made once', async () => {
  const leader = await openOn('follower');
  await page.getByRole('button', { name: 'Switch over' }).click();
  await press('Switch over');
  await until('the last hook runs', () => Promise.resolve(existsSync(fileOf('reached'))));
  await leader.stop('SIGKILL');
  writeFileSync(fileOf('passed'), '');
  await dialog().getByText(`${nameOf(second)} is the master now`).waitFor();
  expect([first, second].map((server) => execute(sandbox, 'SELECT @@read_only', server))).toEqual(['1', '0']);
  await leader.resume();
  const operations = await until('the node has a leader', () => latestOperations(leader));
  expect(operations.filter(({ name }) => name.includes('takeover'))).toMatchObject([{ state: 'done' }]);
}, 120_000);

test('an undrain goes on when the node of the page, which leads, is killed and comes back', async () => {
  const leader = await openOn('leader');
  await card(first).click();
  await page.getByRole('button', { name: 'Drain …', exact: true }).click();
  await press('Drain');
  await dialog().locator('.message.ok').waitFor();
  await press('Close');
  execute(sandbox, 'STOP SLAVE', first);
  const unlock = await holdLocks(sandbox, 'LOCK TABLES app.t READ', first);
  try {
    execute(sandbox, 'INSERT INTO app.t VALUES (1)', second);
    await page.getByRole('complementary').getByRole('button', { name: 'Undrain' }).click();
    await press('Undrain');
    await until('the row waits for the lock', () => Promise.resolve(/Waiting for table.*lock/.test(execute(sandbox, 'SHOW PROCESSLIST', first))));
    await leader.stop('SIGKILL');
    await dialog().getByText('Asking again for the outcome').waitFor();
    await leader.resume();
  } finally {
    unlock();
  }
  expect(await dialog().locator('.message.ok, .message.critical').innerText()).toContain('The servers are in service');
  await card(first).getByText('drained', { exact: true }).waitFor({ state: 'detached' });
  expect((await latestOperations(leader)).filter(({ name }) => name === 'undrain')).toMatchObject([{ state: 'done' }]);
}, 120_000);
