// Moves, takeovers and the way out of an outage, in a real browser over real servers. The tests are one story.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Instance } from '../../src/api_types.ts';
import { catalog } from '../../src/operations/catalog.ts';
import { expectAccessible, fact, launch, unfold } from './browser.ts';
import { execute, holdLocks, Orchestrator, startSandbox, until, type Sandbox } from './processes.ts';

type Server = Sandbox['servers'][number];

const orchestrator = new Orchestrator();
let sandbox: Sandbox;
let browser: Browser;
let page: Page;
let [first, second, third, fourth] = [] as unknown as [Server, Server, Server, Server];

const nameOf = ({ host, port }: Server): string => `${host}:${port}`;
const card = (server: Server) => page.locator(`.card[data-name="${nameOf(server)}"]`);
const dialog = () => page.getByRole('dialog');
const banner = () => page.locator('.banner');
const action = (label: string) => page.locator('.heading').getByRole('button', { name: label });
const copyGate = (): string => join(sandbox.directory, 'copy');
const press = (name: string) => dialog().getByRole('button', { name, exact: true }).click();
const sourcePortOf = (server: Server): number => Number(execute(sandbox, 'SHOW SLAVE STATUS', server).split('\t')[3]);
const openCluster = () => page.goto(orchestrator.url('/web/cluster/alias/shop'));
const isHealthy = () => until('all replicate', async () => (await orchestrator.ask<Instance[]>('v3/problems')).length === 0);

async function finish(label: string): Promise<void> {
  await press(label);
  await dialog().locator('.message.ok').waitFor();
  await press('Close');
}

beforeAll(async () => {
  browser = await launch();
  page = await browser.newPage({ viewport: { width: 1440, height: 1000 }, timezoneId: 'Asia/Kolkata' });
  sandbox = await startSandbox('--servers', '4', '--layout', 'star');
  [first, second, third, fourth] = sandbox.servers as [Server, Server, Server, Server];
  const { name, password } = sandbox.accounts.replication;
  const client = (side: string) => `MYSQL_PWD='${sandbox.accounts.root.password}' mariadb --no-defaults -uroot -h{${side}Host} -P{${side}Port}`;
  const dump = `SELECT CONCAT('RESET MASTER; SET sql_log_bin = 0; TRUNCATE app.t; INSERT app.t VALUES (', GROUP_CONCAT(id SEPARATOR '), ('),
    '); SET GLOBAL gtid_slave_pos = ', QUOTE(@@gtid_binlog_pos)) FROM app.t`;
  await orchestrator.start(sandbox, {
    RebuildProcesses: [`echo copied 1 of 2 rows; until [ -e ${copyGate()} ]; do sleep 0.05; done; ${client('successor')} -N -e "${dump}" | ${client('failed')}`],
    RecoverMasterClusterFilters: [],
    ReplicationCredentialsQuery: `SELECT '${name}', '${password}'`,
    PostMasterFailoverProcesses: ['test {requestedCommand} != recover'],
    WebMessage: 'Change freeze <b>today</b>',
    RemoveTextFromHostnameDisplay: '.0.0.1',
    DetectDataCenterQuery: "SELECT IF(@@server_id <= 2, 'east', 'west')",
  });
  execute(sandbox, 'CREATE DATABASE app; CREATE TABLE app.t (id INT PRIMARY KEY)');
  for (const { host, port } of sandbox.servers) await until('it is discovered', () => orchestrator.ask(`discover/${host}/${port}`));
  await orchestrator.ask(`set-cluster-alias/${nameOf(first)}?alias=shop`);
}, 120_000);

afterAll(async () => {
  await browser.close();
  await orchestrator.stop().finally(sandbox.end);
}, 60_000);

test('a dragged replica moves after its dry run, unless the topology has changed', async () => {
  await openCluster();
  await page.getByText('Change freeze <b>today</b>').waitFor();
  await card(third).getByText(`127:${third.port}`).waitFor();
  await card(third).dragTo(card(second));
  await unfold(page, 'SQL statements');
  await dialog().getByText(/CHANGE MASTER/).waitFor();
  await dialog().getByRole('heading', { name: 'Resulting topology' }).waitFor();
  await expectAccessible(page, 'dry-run');
  await page.setViewportSize({ width: 1440, height: 1000 });
  execute(sandbox, 'STOP SLAVE', second);
  await press('Move');
  await dialog().getByText('The topology has changed since the dry run').waitFor();
  expect(sourcePortOf(third)).toBe(first.port);
  execute(sandbox, 'START SLAVE', second);
  await isHealthy();
  await press('Check again');
  await finish('Move');
  expect(sourcePortOf(third)).toBe(second.port);
}, 120_000);

test('the keyboard picks a replica up, and an invalid target says why', async () => {
  await page.locator('[aria-level="3"]').waitFor();
  await card(second).press('m');
  await card(third).getByText('No: it replicates from the moved server').waitFor();
  await card(first).getByText('Switch over').waitFor();
  await expectAccessible(page, 'moving');
  await card(third).press('Enter');
  await page.keyboard.press('Escape');
  expect(await dialog().count()).toBe(0);
  await card(third).press('m');
  await page.keyboard.press('Home');
  await page.keyboard.press('Enter');
  await finish('Move');
  expect(sourcePortOf(third)).toBe(first.port);
  await page.setViewportSize({ width: 1440, height: 1000 });
}, 120_000);

test('a switchover that waits is aborted from another tab, and is listed as aborted', async () => {
  await page.locator('[aria-level="3"]').waitFor({ state: 'detached' });
  await isHealthy();
  const other = await browser.newPage();
  await other.goto(orchestrator.url('/web/cluster/alias/shop'));
  await card(second).dragTo(card(first));
  await dialog().getByRole('heading', { name: `${nameOf(second)} becomes the master` }).waitFor();
  const unlock = await holdLocks(sandbox, 'LOCK TABLES app.t READ', second);
  try {
    execute(sandbox, 'INSERT INTO app.t VALUES (9); DELETE FROM app.t');
    await press('Switch over');
    await other.getByRole('button', { name: 'Abort' }).click();
    await other.getByText('Recent operations').click();
    await other.getByRole('cell', { name: 'aborted', exact: true }).waitFor();
  } finally {
    unlock();
  }
  expect(execute(sandbox, 'SELECT @@read_only', first)).toBe('0');
  expect(sourcePortOf(second)).toBe(first.port);
  await press('Close');
  await other.close();
}, 120_000);

test('a replica that is dropped on its master takes over, and the steps show while it waits', async () => {
  await isHealthy();
  await card(second).dragTo(card(first));
  await dialog().getByRole('heading', { name: `${nameOf(second)} becomes the master` }).waitFor();
  expect(await dialog().getByRole('table').isVisible()).toBe(false);
  const unlock = await holdLocks(sandbox, 'LOCK TABLES app.t READ', second);
  execute(sandbox, 'INSERT INTO app.t VALUES (1)');
  await press('Switch over');
  await dialog().filter({ hasText: 'Running' }).getByRole('list', { name: 'Steps' }).waitFor().finally(unlock);
  await dialog().locator('.message.ok').getByText(`${nameOf(second)} is the master now`).waitFor();
  await press('Close');
  expect(execute(sandbox, 'SELECT @@read_only, id FROM app.t', second)).toBe('0\t1');
  expect(sourcePortOf(first)).toBe(second.port);
}, 120_000);

test('the keyboard makes a takeover too', async () => {
  for (const [candidate, master] of [[first, second], [second, first]] as const) {
    await page.locator(`.card[aria-level="1"][data-name="${nameOf(master)}"]`).waitFor();
    await isHealthy();
    await card(candidate).press('m');
    await card(master).getByText('Switch over').waitFor();
    await card(master).press('Enter');
    await finish('Switch over');
    expect(sourcePortOf(master)).toBe(candidate.port);
  }
}, 120_000);

test('the master is drained and undrained, and a switchover brings its role back', async () => {
  await isHealthy();
  await openCluster();
  const { Key: key } = await orchestrator.ask<Instance>('master/shop');
  const master = sandbox.servers.find(({ port }) => port === key.Port) ?? first;
  await card(master).click();
  await page.getByRole('button', { name: 'Drain …', exact: true }).click();
  await dialog().locator('pre').filter({ hasText: nameOf(master) }).waitFor();
  expect(execute(sandbox, 'SELECT @@read_only', master)).toBe('0');
  await finish('Drain');
  expect(execute(sandbox, 'SELECT @@read_only', master)).toBe('1');
  await openCluster();
  await card(master).getByText('drained', { exact: true }).waitFor();
  await expectAccessible(page, 'drained');
  await page.setViewportSize({ width: 1440, height: 1000 });
  await page.getByRole('button', { name: 'Undrain' }).click();
  await finish('Undrain');
  await action('Switch over').click();
  await dialog().getByLabel('Successor').selectOption(nameOf(master));
  await dialog().getByRole('heading', { name: `${nameOf(master)} becomes the master` }).waitFor();
  await finish('Switch over');
  expect(execute(sandbox, 'SELECT @@read_only', master)).toBe('0');
  const [latest] = await orchestrator.ask<{ UID: string }[]>('v3/recoveries');
  await page.goto(orchestrator.url(`/web/audit-recovery/uid/${latest?.UID}`));
  await page.getByText('All servers were back in service after').waitFor();
  await page.getByText(/^Time without writes: about \d/).waitFor();
}, 120_000);

test('a switchover promotes the server that its dry run has named', async () => {
  const setRule = ({ host, port }: Server, rule: string) => orchestrator.ask(`register-candidate/${host}/${port}/${rule}`);
  await isHealthy();
  await setRule(first, 'prefer');
  await openCluster();
  await action('Switch over').click();
  await dialog().getByRole('heading', { name: `${nameOf(first)} becomes the master` }).waitFor();
  await setRule(first, 'neutral');
  await setRule(third, 'prefer');
  await finish('Switch over');
  expect(sourcePortOf(second)).toBe(first.port);
  await setRule(third, 'neutral');
  await isHealthy();
  await orchestrator.ask(`graceful-master-takeover-auto/shop/${second.host}/${second.port}`);
}, 120_000);

test('after a switchover elsewhere, the open dialog is refused, and then shows the present master', async () => {
  await isHealthy();
  await openCluster();
  await card(first).and(page.locator('[aria-level="2"]')).waitFor();
  await action('Switch over').click();
  await dialog().getByLabel('Successor').selectOption(nameOf(first));
  await dialog().getByRole('heading', { name: `${nameOf(first)} becomes the master` }).waitFor();
  await orchestrator.ask(`graceful-master-takeover-auto/shop/${first.host}/${first.port}`);
  await isHealthy();
  await press('Switch over');
  await press('Check again');
  expect(await dialog().getByText('It replaces').locator('.host').innerText()).toBe(`127:${first.port}`);
  expect(await dialog().getByRole('option').allTextContents()).toEqual(['The best replica', ...[second, third, fourth].map(nameOf).sort()]);
  await dialog().getByLabel('Successor').selectOption(nameOf(second));
  await dialog().getByRole('heading', { name: `${nameOf(second)} becomes the master` }).waitFor();
  await finish('Switch over');
  expect(sourcePortOf(first)).toBe(second.port);
}, 120_000);

test('the worst lag leaves out a delay and a drained replica, as in status, and an undrain outlasts a reload', async () => {
  const lagsBySeconds = (server: Server) => card(server).locator('[data-label=Lag]').getByText(/^([3-9]|\d\d+) s/).waitFor();
  const expectNoLag = async () => expect([await fact(page, 'Worst lag').innerText(), orchestrator.lagInStatus('shop')]).toEqual(['0 s', '0 s']);
  await isHealthy();
  await openCluster();
  execute(sandbox, 'STOP SLAVE; CHANGE MASTER TO MASTER_DELAY = 600; START SLAVE', third);
  execute(sandbox, 'INSERT INTO app.t VALUES (7)', second);
  await lagsBySeconds(third);
  await expectNoLag();
  execute(sandbox, 'STOP SLAVE; CHANGE MASTER TO MASTER_DELAY = 0; START SLAVE', third);
  await card(third).locator('[data-label=Lag][data-value="0 s"]').waitFor();

  await card(third).click();
  await page.getByRole('button', { name: 'Drain …', exact: true }).click();
  await finish('Drain');
  const unlock = await holdLocks(sandbox, 'LOCK TABLES app.t READ', third);
  const latest = async () => (await orchestrator.ask<{ name: string; state: string }[]>('v3/operation-history'))[0];
  try {
    execute(sandbox, 'DELETE FROM app.t WHERE id = 7', second);
    await lagsBySeconds(third);
    await expectNoLag();
    await page.getByRole('complementary').getByRole('button', { name: 'Undrain' }).click();
    await press('Undrain');
    await until('the undrain has begun', async () => (await latest())?.name === 'undrain');
    await page.reload();
    // Meanwhile the server would have noticed that the caller has gone.
    const lag = parseInt(await card(third).locator('[data-label=Lag]').innerText());
    await until('the lag grows', async () => parseInt(await card(third).locator('[data-label=Lag]').innerText()) >= lag + 3);
  } finally {
    unlock();
  }
  await until('the undrain has ended', async () => (await latest())?.state !== 'running');
  expect(await latest()).toMatchObject({ name: 'undrain', state: 'done' });
  await card(third).getByText('drained', { exact: true }).waitFor({ state: 'detached' });
}, 120_000);

test('a paused cluster says so, and resumes with its button', async () => {
  await openCluster();
  await action('Pause').click();
  await dialog().getByLabel('Reason').fill('network work');
  await press('Pause');
  const notice = banner().getByText(/paused by.*network work/);
  await notice.waitFor();
  await action('Resume').click();
  await notice.waitFor({ state: 'detached' });
  await openCluster();
}, 60_000);

test('a writable replica is repaired with its button', async () => {
  execute(sandbox, 'SET GLOBAL read_only = 0', third);
  await unfold(page, 'to make a failover safer');
  await page.getByRole('listitem').filter({ hasText: 'read_only is off' }).getByRole('button', { name: 'Repair' }).click();
  await finish('Repair');
  expect(execute(sandbox, 'SELECT @@read_only', third)).toBe('1');
}, 60_000);

test('a card shows whether its replica acknowledges, and has room for its settings', async () => {
  const semiSync = (server: Server) => card(server).locator('[data-label=Semi-sync]');
  execute(sandbox, 'SET GLOBAL rpl_semi_sync_master_enabled = 1', second);
  execute(sandbox, 'STOP SLAVE; SET GLOBAL rpl_semi_sync_slave_enabled = 1; START SLAVE', fourth);
  await orchestrator.ask(`register-candidate/${fourth.host}/${fourth.port}/prefer_not`);
  const line = card(fourth).getByText(/prefer_not.*west/);
  expect(await line.evaluate((element) => element.scrollWidth - element.clientWidth)).toBe(0);
  await semiSync(fourth).getByText('acknowledges').waitFor();
  await semiSync(third).getByText('off').waitFor();
  await semiSync(second).getByText('waits for 1 of 1').waitFor();
  execute(sandbox, 'SET GLOBAL rpl_semi_sync_master_enabled = 0', second);
  await semiSync(fourth).getByText('inactive').waitFor();
}, 60_000);

test('the drawer stops a replica, and the failures page starts it again', async () => {
  await isHealthy();
  await card(fourth).click();
  await page.getByLabel('Operation').selectOption('stop-replica');
  await page.getByRole('button', { name: 'Dry run' }).click();
  await finish('Stop replication');
  await page.getByRole('link', { name: 'Failures' }).click();
  await page.getByRole('button', { name: 'Start replication' }).click();
  await finish('Start replication');
  await page.getByText('No failure is detected.').waitFor();
  for (const name of Object.keys(catalog).filter((each) => !each.endsWith('drain'))) {
    const request = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{"dryRun":true}' };
    expect.soft((await fetch(orchestrator.url(`/api/v3/operations/${name}/nowhere/1`), request)).status, name).toBe(422);
  }
}, 60_000);

test('what-if shows the successor of a selected master, and changes nothing', async () => {
  await openCluster();
  await page.getByRole('button', { name: 'What if' }).click();
  await card(second).click();
  await card(second).getByText('fails').waitFor();
  await page.getByText('It would be the new master').waitFor();
  await page.getByText(/^shop would have no master.*RecoverMasterClusterFilters|^shop would fail over/).waitFor();
  await expectAccessible(page, 'what-if');
  await page.setViewportSize({ width: 1440, height: 1000 });
  await card(second).click();
  await page.getByLabel('Data center that fails').selectOption('west');
  await card(fourth).getByText('fails').waitFor();
  await page.getByText(/^shop would keep its master/).waitFor();
  expect(execute(sandbox, 'SELECT @@read_only', second)).toBe('0');
}, 60_000);

test('a replaced master stays in its cluster, fenced, until it rejoins', async () => {
  await orchestrator.ask(`force-master-takeover/shop/${first.host}/${first.port}`);
  await orchestrator.ask(`end-downtime/${second.host}/${second.port}`);
  await openCluster();
  await card(second).filter({ hasText: /old master.*fenced/ }).waitFor();
  expect(await orchestrator.ask<unknown[]>('v3/clusters')).toHaveLength(1);
  expect(await orchestrator.ask<unknown[]>('clusters')).toHaveLength(2);
  await page.getByRole('link', { name: 'Clusters' }).click();
  await page.getByRole('button', { name: 'Rejoin' }).click();
  await dialog().locator('pre').filter({ hasText: nameOf(third) }).waitFor();
  await finish('Rejoin');
  expect(sourcePortOf(second)).toBe(first.port);
  await page.getByText('Old master').first().waitFor({ state: 'detached' });
}, 60_000);

test('an old master with a transaction of its own is rebuilt only after that is shown and given up', async () => {
  await isHealthy();
  await orchestrator.ask(`force-master-takeover/shop/${second.host}/${second.port}`);
  await orchestrator.ask(`end-downtime/${first.host}/${first.port}`);
  await openCluster();
  await card(first).filter({ hasText: /old master.*fenced/ }).waitFor(); // the fence ends sessions
  execute(sandbox, 'INSERT INTO app.t VALUES (2)', first);
  const own = execute(sandbox, 'SELECT @@gtid_binlog_pos', first);
  execute(sandbox, 'INSERT INTO app.t VALUES (3)', second);
  await banner().getByText('Old master diverged').waitFor();
  await card(first).getByText('diverged').click();
  await page.getByRole('complementary').getByRole('button', { name: 'Rebuild' }).waitFor();
  await page.getByRole('button', { name: 'Rejoin' }).first().waitFor({ state: 'detached' });
  await page.keyboard.press('Escape');
  await banner().getByRole('button', { name: 'Rebuild' }).click();
  await dialog().getByText('would destroy transactions').filter({ hasText: own }).waitFor();
  await dialog().getByLabel('Accept data loss').check();
  await dialog().getByLabel('to confirm').fill(nameOf(first));
  execute(sandbox, 'INSERT INTO app.t VALUES (4); INSERT INTO app.t VALUES (5)', first);
  await press('Rebuild');
  await dialog().getByText('The topology has changed since the dry run').waitFor();
  expect(execute(sandbox, 'SELECT GROUP_CONCAT(id ORDER BY id) FROM app.t', first)).toBe('1,2,4,5');
  await press('Check again');
  await dialog().getByText(execute(sandbox, 'SELECT @@gtid_binlog_pos', first)).first().waitFor();
  await press('Rebuild');
  try {
    await dialog().getByText('copied 1 of 2 rows').waitFor();
    await press('Close');
    await card(first).filter({ hasText: /rebuilding.*copied 1 of 2 rows/ }).waitFor();
    expect(await card(first).getByRole('progressbar').getAttribute('value')).toBe('0.5');
    expect(await page.locator('.panel.running').innerText()).not.toContain('Apply');
    await expectAccessible(page, 'rebuilding');
    await page.setViewportSize({ width: 1440, height: 1000 });
  } finally {
    writeFileSync(copyGate(), '');
  }
  await page.locator('.panel.running').waitFor({ state: 'detached' });
  expect(sourcePortOf(first)).toBe(second.port);
  expect(execute(sandbox, 'SELECT GROUP_CONCAT(id ORDER BY id) FROM app.t', first)).toBe('1,3');
  await page.getByText('Old master').first().waitFor({ state: 'detached' });
  await isHealthy();
  await orchestrator.ask(`graceful-master-takeover-auto/shop/${first.host}/${first.port}`);
}, 120_000);

test('a dead master is recovered from the first screen of a phone, and a failed hook is not green', async () => {
  await isHealthy();
  await openCluster();
  process.kill(first.pid, 'SIGKILL');
  await page.locator('.banner.critical').filter({ hasText: /Dead master.*No automatic failover.*The cluster takes no writes/ }).waitFor();
  await expectAccessible(page, 'outage');
  await page.setViewportSize({ width: 390, height: 600 });
  expect(await action('Recover').evaluate((button) => button.getBoundingClientRect().bottom + scrollY)).toBeLessThan(600);
  await action('Recover').click();
  await dialog().getByText(/does not start automatically.*RecoverMasterClusterFilters/).waitFor();
  await expectAccessible(page, 'recover');
  await dialog().getByLabel('Successor').selectOption(nameOf(third));
  await dialog().getByLabel('to confirm').fill(nameOf(first));
  await press('Recover');
  await page.locator('.outcome p.warning').waitFor();
  await page.getByRole('link', { name: 'Clusters' }).click();
  await page.locator('.tag.warning').getByText('recovered, 1 error').waitFor();
  await page.getByText(/\d\d:\d\d:\d\d UTC\+5:30/).first().waitFor();
  expect(execute(sandbox, 'SELECT @@read_only', third)).toBe('0');
}, 120_000);

test('a search lists instances, and the alias form names the cluster that would lose the alias', async () => {
  execute(sandbox, 'STOP SLAVE; RESET SLAVE ALL', fourth);
  await until('it is a cluster', async () => (await orchestrator.ask<unknown[]>('v3/clusters')).length === 2);
  await page.getByRole('searchbox').fill(`:${fourth.port}`);
  await page.getByRole('table').getByRole('link', { name: String(fourth.port) }).click();
  await page.getByRole('button', { name: 'Close' }).click();
  await action('More').click();
  await (await unfold(page, 'Set its alias')).getByLabel('New alias').fill('shop');
  await page.getByText(`The cluster of ${nameOf(third)} has the alias shop and will lose it`).waitFor();
}, 60_000);
