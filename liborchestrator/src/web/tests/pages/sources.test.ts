// The outside source of a cluster, in a real browser over real servers. The tests are one story.
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { fact, launch, unfold } from './browser.ts';
import { execute, freePort, holdLocks, Orchestrator, startSandbox, until, type Sandbox } from './processes.ts';

type Server = Sandbox['servers'][number];

const orchestrator = new Orchestrator();
let sandbox: Sandbox;
let browser: Browser;
let page: Page;
let source: Server;
let master: Server;

const nameOf = ({ host, port }: Server): string => `${host}:${port}`;
const dialog = () => page.getByRole('dialog');
const openCluster = ({ host, port }: Server) => page.goto(orchestrator.url(`/web/cluster/instance/${host}/${port}`));

// `confirmation` is the text that an irreversible operation asks for.
async function carryOut(server: Server, label: string, given: { source?: Server; confirmation?: string } = {}): Promise<void> {
  await openCluster(server);
  await page.locator(`.card[data-name="${nameOf(server)}"]`).click();
  await page.getByLabel('Operation').selectOption({ label });
  if (given.source) await page.getByLabel('Source as HOST:PORT').fill(nameOf(given.source));
  await page.getByRole('button', { name: 'Dry run' }).click();
  if (given.confirmation) await dialog().getByLabel('to confirm').fill(given.confirmation);
  await dialog().getByRole('button', { name: label, exact: true }).click();
  await dialog().locator('.message.ok').waitFor();
}

const hasChannel = (): boolean => execute(sandbox, 'SHOW ALL SLAVES STATUS', master).includes('outside');
const readOnlyFlags = (): string => [source, master].map((server) => execute(sandbox, 'SELECT @@read_only', server)).join(' ');
const confirmChange = () => dialog().getByRole('button', { name: 'Change the site', exact: true }).click();

async function planChangeOfSite(primary: Server, address = ''): Promise<void> {
  await openCluster(primary);
  await fact(page, 'Other site').getByText('standby').waitFor();
  await page.getByRole('button', { name: /^More/ }).click();
  const form = await unfold(page, 'Change the site to');
  await form.getByLabel('Address of the new primary').fill(address);
  await form.getByRole('button', { name: 'Dry run' }).click();
}

beforeAll(async () => {
  browser = await launch();
  page = await browser.newPage({ viewport: { width: 1440, height: 1000 } });
  sandbox = await startSandbox('--servers', '2', '--layout', 'star');
  [source, master] = sandbox.servers as [Server, Server];
  const { name, password } = sandbox.accounts.replication;
  await orchestrator.start(sandbox, { ReplicationUser: name, ReplicationPassword: password });
}, 120_000);

afterAll(async () => {
  await browser.close();
  await orchestrator.stop().finally(sandbox.end);
}, 60_000);

test('a cluster becomes a standby', async () => {
  execute(sandbox, 'CREATE DATABASE app; CREATE TABLE app.t (id INT PRIMARY KEY)');
  execute(sandbox, `SELECT MASTER_GTID_WAIT('${execute(sandbox, 'SELECT @@gtid_binlog_pos')}', 30)`, master);
  execute(sandbox, 'STOP SLAVE; RESET SLAVE ALL; SET GLOBAL gtid_domain_id = 7', master);
  for (const { host, port } of sandbox.servers) await until('it is discovered', () => orchestrator.ask(`discover/${host}/${port}`));
  await carryOut(master, 'Make the cluster a standby', { source, confirmation: nameOf(master) });
  expect(hasChannel()).toBe(true);
  await openCluster(master);
  await page.getByText(`${nameOf(source)}, 0 s behind`).waitFor();
  expect(await page.locator(`.card[data-name="${nameOf(master)}"]`).innerText()).toContain('MASTER');
}, 120_000);

test('a standby has the lag that status prints, with a blocked applier and with a stopped channel', async () => {
  const card = page.locator(`.card[data-name="${nameOf(master)}"]`);
  // The lag grows between the two readings.
  const expectLagOfStatus = async () => {
    await fact(page, 'Worst lag').getByText(/^([4-9]|\d\d+) s/).waitFor();
    await until('the page and status agree', async () => {
      const shown = await Promise.all([fact(page, 'Worst lag'), card.locator('[data-label=Lag]')].map((each) => each.innerText()));
      const printed = orchestrator.lagInStatus(nameOf(master));
      return shown.every((each) => each.trim() === printed);
    });
  };
  const unlock = await holdLocks(sandbox, 'LOCK TABLES app.t READ', master);
  execute(sandbox, 'INSERT INTO app.t VALUES (1)');
  await expectLagOfStatus().finally(unlock);
  await fact(page, 'Worst lag').getByText('0 s', { exact: true }).waitFor();
  await carryOut(master, 'Stop replication');
  await card.getByText('not replicating').waitFor();
  await expectLagOfStatus();
  await carryOut(master, 'Start replication');
  await openCluster(source);
  await page.getByText(`${nameOf(master)}, 0 s behind`).waitFor();
}, 120_000);

test('a change of site is offered at the primary only, and a closed port is refused', async () => {
  await openCluster(master);
  await fact(page, 'Other site').getByText('takes writes').waitFor();
  await page.getByRole('button', { name: /^More/ }).click();
  await dialog().getByText('Force a failover').waitFor();
  expect(await dialog().getByText('Change the site').count()).toBe(0);
  const closed = `127.0.0.1:${await freePort()}`;
  await planChangeOfSite(source, closed);
  await dialog().locator('.message.critical').getByText(closed).waitFor();
  expect(readOnlyFlags()).toBe('0 1');
}, 60_000);

test('a change of site ends although the page is left', async () => {
  await planChangeOfSite(source);
  await dialog().getByRole('button', { name: 'Cancel' }).waitFor();
  const unlock = await holdLocks(sandbox, 'LOCK TABLES app.t READ', master);
  try {
    execute(sandbox, 'INSERT INTO app.t VALUES (2)');
    await confirmChange();
    await dialog().filter({ hasText: 'Running' }).getByRole('list', { name: 'Steps' }).waitFor();
    await page.goto('about:blank');
  } finally {
    unlock();
  }
  await until('the change is done', async () => (await orchestrator.ask<{ name: string; state: string }[]>('v3/operation-history')).some(({ name, state }) => name === 'switch-site' && state === 'done'));
  expect(readOnlyFlags()).toBe('1 0');
  expect(execute(sandbox, 'SELECT GROUP_CONCAT(id ORDER BY id) FROM app.t', master)).toBe('1,2');
}, 120_000);

test('a refused change of site offers the override that it names, but no loss of data', async () => {
  execute(sandbox, 'SET gtid_domain_id = 9; CREATE DATABASE stray', source);
  await planChangeOfSite(master);
  await dialog().getByLabel('Override the check: errant transactions').waitFor();
  expect(await dialog().getByRole('checkbox').count()).toBe(1);
  await dialog().getByRole('checkbox').check();
  await confirmChange();
  await dialog().locator('.message.ok').waitFor();
  expect(readOnlyFlags()).toBe('0 1');
}, 120_000);

test('the standby is promoted, and is then fed', async () => {
  await carryOut(source, 'Make the cluster a standby', { source: master, confirmation: nameOf(source) });
  await carryOut(master, 'Promote the standby', { confirmation: nameOf(master) });
  expect([hasChannel(), readOnlyFlags()]).toEqual([false, '1 0']);

  await carryOut(master, 'Replicate from an outside source', { source });
  expect(hasChannel()).toBe(true);
  await carryOut(master, 'Remove the outside source');
  expect(hasChannel()).toBe(false);
}, 120_000);
