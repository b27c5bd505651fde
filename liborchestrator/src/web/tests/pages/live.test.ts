// Pages that stay open while things happen, on the leader and on a follower. A failover is held at each of its slow
// steps: a hook by a file that is not there yet, the drain by a lock. The tests are one story.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { expectAccessible, launch } from './browser.ts';
import { execute, holdLocks, Orchestrator, startGroup, startSandbox, until, type Sandbox } from './processes.ts';

const [follower, leader, third] = [new Orchestrator(), new Orchestrator(), new Orchestrator()];
let sandbox: Sandbox;
let browser: Browser;
let master: Sandbox['servers'][number];
let replica: typeof master;
let followerPage: Page;
let leaderPage: Page;
let unlock: (() => void) | undefined;

const gate = (name: string): string => `cd ${sandbox.directory}; until [ -e ${name} ]; do sleep 0.05; done; echo passed ${name}`;
const openGate = (name: string): void => writeFileSync(join(sandbox.directory, name), '');
const steps = (page: Page) => page.getByRole('list', { name: 'Steps' }).getByRole('listitem');
const running = (page: Page) => page.locator('[aria-current=step]');
const onBoth = (look: (page: Page) => Promise<unknown>) => Promise.all([leaderPage, followerPage].map(look));
const openOnBoth = (path: string) => Promise.all([leaderPage.goto(leader.url(path)), followerPage.goto(follower.url(path))]);

beforeAll(async () => {
  browser = await launch();
  [leaderPage, followerPage] = [await browser.newPage(), await browser.newPage()];
  sandbox = await startSandbox('--servers', '2');
  const [first, second] = sandbox.servers;
  if (!first || !second) throw new Error('a sandbox has servers');
  [master, replica] = [first, second];
  await startGroup(sandbox, [follower, leader, third], {
    InstancePollSeconds: 600, // so that no later probe makes up for a change that was not told
    PreFailoverProcesses: ['echo fenced', gate('before')],
    PostFailoverProcesses: [gate('after')],
  });
  execute(sandbox, 'CREATE DATABASE held; CREATE TABLE held.t (id INT PRIMARY KEY)');
  execute(sandbox, `SELECT MASTER_GTID_WAIT('${execute(sandbox, 'SELECT @@gtid_binlog_pos')}', 30)`, replica);
  for (const { host, port } of sandbox.servers) await until('it is discovered', () => leader.ask(`discover/${host}/${port}`));
}, 120_000);

afterAll(async () => {
  unlock?.();
  await browser.close();
  await Promise.all([follower, leader, third].map((node) => node.stop())).finally(sandbox.end);
}, 60_000);

test('the history gets an event when it is recorded', async () => {
  await openOnBoth(`/web/cluster-history/${sandbox.seed}`);
  await onBoth((page) => page.getByText('Live', { exact: true }).waitFor());
  for (const [statement, state] of [['STOP SLAVE SQL_THREAD', 'visible'], ['START SLAVE', 'detached']] as const) {
    execute(sandbox, statement, replica);
    await leader.ask(`refresh/${replica.host}/${replica.port}`);
    await onBoth((page) => page.getByRole('tree', { name: 'To' }).getByText('not replicating').waitFor({ state }));
  }
}, 60_000);

test('a hook that holds a failover is named, after the output of the one before it', async () => {
  unlock = await holdLocks(sandbox, 'LOCK TABLES held.t READ', replica);
  execute(sandbox, 'INSERT INTO held.t VALUES (1)');
  await until('the row waits for the lock', () => Promise.resolve(/Waiting for table.*lock/.test(execute(sandbox, 'SHOW PROCESSLIST', replica))));
  await openOnBoth('/web/audit-recovery/id/1');
  await onBoth((page) => page.getByText('There is no such recovery').waitFor());
  process.kill(master.pid, 'SIGKILL');
  await onBoth(async (page) => {
    await running(page).getByText(/PreFailoverProcesses 2 of 2 running for [\d.]+ s/).waitFor();
    await steps(page).getByText(/PreFailoverProcesses 1: exit status 0 .*fenced/).waitFor();
    expect(await running(page).count()).toBe(1);
  });
}, 60_000);

test('during the drain the choice is known, and nobody is promoted', async () => {
  openGate('before');
  await onBoth(async (page) => {
    await running(page).getByText(`${replica.port}: applying its relay log`).waitFor();
    await page.getByText('Now: Apply').waitFor();
    const shown = (await steps(page).allTextContents()).join('\n');
    expect(shown).toMatch(/passed before.*1 of 1 receivers are stopped.*takes the master's place/s);
    expect(shown).not.toMatch(/Make the successor writable|2 of 2/);
  });
}, 60_000);

test('the timeline goes on with the next leader, until the certificate and the last hook', async () => {
  const claim = steps(followerPage).filter({ hasText: /Begin.*epoch/s });
  const [epoch = ''] = /epoch \d+/.exec(await claim.innerText()) ?? [];
  await leaderPage.close();
  await leader.stop('SIGKILL');
  await claim.filter({ hasNotText: new RegExp(`${epoch}\\b`) }).waitFor();
  await running(followerPage).getByText('applying its relay log').waitFor();
  unlock?.();
  await followerPage.getByRole('heading', { name: 'What was lost' }).waitFor();
  await running(followerPage).getByText('PostFailoverProcesses 1 of 1').waitFor();
  expect(await steps(followerPage).filter({ hasText: 'takes writes' }).count()).toBe(1);
  await expectAccessible(followerPage, 'recovery-running');
  openGate('after');
  await steps(followerPage).getByText('passed after').waitFor();
  await running(followerPage).waitFor({ state: 'detached' });
  expect((await steps(followerPage).allTextContents()).join('\n')).toMatch(/passed before.*Begin.*Stop the receivers.*Choose the successor.*Apply the relay log.*Make the successor writable.*Send clients.*passed after/s);
  expect(execute(sandbox, 'SELECT id FROM held.t', replica)).toBe('1');
}, 120_000);

test('without a quorum, no page says that all is well', async () => {
  await followerPage.goto(follower.url('/web/clusters'));
  await followerPage.locator('.tile').waitFor();
  await third.stop('SIGKILL');
  await followerPage.getByRole('alert').getByText('orchestrator has no leader').waitFor();
  await followerPage.getByText('0 ready to fail over').waitFor();
  await followerPage.getByRole('link', { name: 'Failures' }).click();
  await followerPage.getByRole('heading', { name: 'Failures' }).waitFor();
  expect(await followerPage.getByText('No failure is detected.').count()).toBe(0);
  expect(await followerPage.locator('.symbol.ok').count()).toBe(0);
}, 60_000);
