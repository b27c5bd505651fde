// The pages in a real browser, served by a real group of three, over real MariaDB servers and Consul. The tests are one
// story: each begins with what the one before has left.
import { readFileSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Member, Recovery } from '../../src/api_types.ts';
import { carryOut, expectAccessible, expectReachableByKeyboard, launch, unfold } from './browser.ts';
import { execute, freePort, Orchestrator, startGroup, startSandbox, until, type Sandbox } from './processes.ts';

const alias = 'shop <b>&"1"</b>'; // text stays text

const orchestrator = new Orchestrator(); // a follower
const nodes: [Orchestrator, ...Orchestrator[]] = [orchestrator, new Orchestrator(), new Orchestrator()];
let sandbox: Sandbox;
let browser: Browser;
let master: Sandbox['servers'][number];
let replica: typeof master;

const complaints: string[] = [];

async function open(path: string, user = 'ann'): Promise<Page> {
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, extraHTTPHeaders: { 'X-Forwarded-User': user } });
  page.on('pageerror', (error) => complaints.push(`${path}: ${error.message}`));
  // Answers with an error status are shown by the page, and some tests ask for them.
  page.on('console', (message) => message.type() === 'error' && !message.location().url.includes('/api/v3/') && complaints.push(`${path}: ${message.text()}`));
  await page.goto(orchestrator.url(path));
  return page;
}

const drawerOf = ({ host, port }: typeof master): string => `/web/cluster/instance/${host}/${port}?open`;

beforeAll(async () => {
  browser = await launch();
  sandbox = await startSandbox('--servers', '4', '--consul');
  const [first, , , last] = sandbox.servers;
  if (!first || !last) throw new Error('a sandbox has servers');
  [master, replica] = [first, last];
  await startGroup(sandbox, nodes, {
    AuthenticationMethod: 'proxy',
    PowerAuthUsers: ['ann'],
    DetectDataCenterQuery: "SELECT IF(@@server_id % 2, 'east', 'west')",
    PostFailoverProcesses: ["echo '<i>paged</i> the DBA'"],
  });
}, 120_000);

afterAll(async () => {
  await browser.close();
  await Promise.all(nodes.map((node) => node.stop())).finally(sandbox.end);
}, 60_000);

test('a newcomer discovers a topology and names it', async () => {
  const page = await open('/');
  await page.getByRole('link', { name: 'Discover one' }).click();
  await page.getByLabel('Host').fill(master.host);
  await page.getByLabel('Port').fill('none');
  await page.keyboard.press('Enter');
  await page.getByRole('alert').getByText('none').waitFor();
  await page.getByLabel('Port').fill(String(master.port));
  await page.keyboard.press('Enter');
  await page.getByRole('treeitem').nth(3).waitFor();
  await page.getByRole('button', { name: 'More' }).click();
  await carryOut(page, 'Set its alias', { 'New alias': alias, 'to confirm': `${master.host}:${master.port}` });
  await page.getByRole('heading', { level: 1, name: alias }).waitFor();
  await page.close();
}, 60_000);

test('the keyboard leads from the search to an instance and back', async () => {
  const page = await open('/');
  await page.getByRole('link', { name: alias }).waitFor();
  await page.keyboard.press('/');
  await page.keyboard.type(String(master.port));
  await page.getByRole('status').getByText('1 cluster with').waitFor();
  await page.keyboard.press('Tab');
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { level: 1, name: alias }).waitFor();
  await page.getByRole('treeitem').nth(3).waitFor();
  await page.getByRole('treeitem').first().focus();
  await page.keyboard.press('ArrowRight');
  await page.keyboard.press('Enter');
  const drawer = page.getByRole('complementary');
  await drawer.getByText('Replicates from').waitFor();
  expect(await drawer.getByRole('heading', { level: 2 }).textContent()).not.toBe(`${master.host}:${master.port}`);
  await page.keyboard.press('Escape');
  await drawer.waitFor({ state: 'detached' });
  expect(await page.evaluate(() => document.activeElement?.getAttribute('role'))).toBe('treeitem');
  await page.keyboard.press('Home');
  await page.keyboard.press('ArrowLeft');
  await page.getByRole('treeitem').nth(1).waitFor({ state: 'detached' });
  await page.getByTitle('Show 3 replicas').click();
  await page.getByRole('treeitem').nth(3).waitFor();
  expect(await drawer.count()).toBe(0);
  await page.close();
}, 60_000);

test('a change shows without a click', async () => {
  const page = await open(`/web/cluster/instance/${master.host}/${master.port}`);
  await page.getByText('Live').waitFor();
  await page.getByRole('treeitem').first().waitFor();
  await orchestrator.ask(`begin-downtime/${master.host}/${master.port}/tester/maintenance/1h`);
  await page.getByRole('treeitem', { name: /master.*downtime/ }).waitFor();
  await orchestrator.ask(`end-downtime/${master.host}/${master.port}`);
  await page.getByRole('treeitem', { name: /downtime/ }).waitFor({ state: 'detached' });
  await page.close();
}, 60_000);

test('the drawer changes what operators say of an instance, and the palette finds its tag', async () => {
  const page = await open(drawerOf(replica));
  const fact = (text: string) => page.getByRole('definition').filter({ hasText: text });
  for (const [kind, title] of [['downtime', 'Begin a downtime'], ['maintenance', 'Begin maintenance']] as const) {
    await carryOut(page, title, { Reason: 'disk / <u>2</u>' });
    await fact('disk / <u>2</u> (ann)').waitFor();
    await page.getByRole('button', { name: `End the ${kind}` }).click();
    await fact('disk').waitFor({ state: 'detached' });
  }
  await carryOut(page, 'Set the promotion rule');
  await fact('prefer').waitFor();
  await carryOut(page, 'Add a tag', { Tag: 'role=backup' });
  await fact('role=backup').waitFor();
  await page.keyboard.type('gk');
  await page.getByRole('row').filter({ hasText: alias, hasNotText: '(former)' }).getByText('in sync', { exact: true }).waitFor();
  await page.keyboard.press('Control+k');
  await page.getByRole('combobox').fill('backup');
  await page.getByRole('option', { name: 'role=backup' }).waitFor();
  await page.keyboard.press('Enter');
  await carryOut(page, 'Remove a tag');
  await fact('role=backup').waitFor({ state: 'detached' });
  await page.close();
}, 60_000);

test('the audit is filtered and exported', async () => {
  const page = await open('/web/audit');
  await page.getByRole('cell', { name: 'begin-maintenance' }).waitFor();
  await page.getByRole('row', { name: 'begin-maintenance' }).getByRole('cell', { name: alias }).waitFor();
  await page.getByLabel('Text').fill('tester');
  await page.getByLabel('Who').fill('ann');
  await page.getByLabel('Cluster').fill(alias);
  await page.getByLabel('From').fill('2020-01-02T03:04');
  await page.getByRole('button', { name: 'Filter' }).click();
  await page.getByRole('cell', { name: 'begin-maintenance' }).waitFor({ state: 'detached' });
  expect(await page.getByLabel('From').inputValue()).toBe('2020-01-02T03:04');
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: 'Export CSV' }).click()]);
  expect(readFileSync(await download.path(), 'utf8')).toMatch(/^\uFEFF"time.*\r\n.*"begin-downtime".*tester.*"ann".*\r\n$/);
  await page.close();
}, 60_000);

test('a cluster is shown by pool, by data centre, and without names', async () => {
  await orchestrator.ask(`submit-pool-instances/readers?instances=${replica.host}:${replica.port}`);
  const page = await open(`/web/cluster-pools/${encodeURIComponent(alias)}`);
  await page.getByRole('heading', { name: 'readers' }).waitFor();
  expect(await page.getByRole('table').getByRole('button').allTextContents()).toEqual([`${replica.host}:${replica.port}`]);
  await page.getByLabel('Color by data center').check();
  await page.getByLabel('Anonymize').check();
  await page.getByRole('treeitem', { name: 'db-4' }).waitFor();
  expect(await page.getByRole('main').evaluate((main) => main.outerHTML)).not.toMatch(/127\.0|shop|east|west/);
  const colours = await page.getByRole('treeitem').evaluateAll((cards) => cards.map((card) => getComputedStyle(card).backgroundColor));
  expect(new Set(colours).size).toBe(2);
  await page.close();
}, 60_000);

test('who may not act sees why, and no actions', async () => {
  const page = await open(drawerOf(replica), 'guest');
  await page.getByRole('complementary').getByText('You (guest) have read-only access').waitFor();
  expect(await page.locator('form').count()).toBe(0);
  await page.getByRole('link', { name: 'Read-only' }).click();
  await page.getByText('PowerAuthUsers').waitFor();
  await page.close();
}, 60_000);

test('a read-only master makes its cluster red, and its button ends the outage', async () => {
  const page = await open('/');
  execute(sandbox, 'SET GLOBAL read_only = 1');
  await page.getByRole('status').getByText('1 with problems').waitFor();
  await page.locator('.tile.critical').getByRole('button', { name: 'Make writable' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Make writable' }).click();
  await page.getByText('none with problems').waitFor();
  expect(execute(sandbox, 'SELECT @@read_only')).toBe('0');
  await page.close();
}, 60_000);

test('a dead master is seen, and its recovery until the certificate', async () => {
  const page = await open('/web/audit-recovery');
  await page.getByText('There have been none.').waitFor();
  process.kill(master.pid, 'SIGKILL');
  await page.getByRole('row', { name: /recovered/ }).waitFor({ timeout: 60_000 });
  await page.getByRole('cell', { name: /BOUNDED|UNKNOWN/ }).waitFor();
  await page.getByRole('row', { name: /recovered/ }).getByRole('link').first().click();
  await page.getByRole('definition').getByText(/BOUNDED|UNKNOWN/).waitFor();
  await page.locator('.tag').getByText(/^recovered, .*(lost|loss unknown)/).waitFor();
  await page.getByText(/blocks the next automatic one until \d{4}-/).waitFor();
  await page.getByRole('heading', { name: 'What was lost' }).waitFor();
  await page.getByText(/^Time without writes: \D+\d/).waitFor();
  await page.getByText(`Not back in service: ${master.host}:${master.port}`).waitFor();
  expect(await page.getByRole('list', { name: 'Timeline' }).innerText()).toMatch(/is detected: dead master.*The recovery begins.*is writable/s);
  await page.getByRole('listitem').filter({ hasText: 'takes writes' }).waitFor();
  await page.getByRole('listitem').getByText('eligible', { exact: true }).waitFor();
  await page.getByText(/PostFailoverProcesses 1: exit status 0 .*<i>paged<\/i> the DBA/).waitFor();
  const [recovery] = await orchestrator.ask<Recovery[]>('audit-recovery');
  expect(new URL(page.url()).pathname).toBe(`/orc/web/audit-recovery/uid/${recovery?.UID}`);
  await page.close();
}, 120_000);

test('the history shows the cluster before and after, and its sliders go back in time', async () => {
  const page = await open(`/web/cluster/alias/${encodeURIComponent(alias)}`);
  await page.getByRole('link', { name: 'History' }).click();
  await page.getByRole('cell', { name: `${master.host}:${master.port} became unreachable` }).waitFor();
  const replacement = page.getByRole('listitem').getByText(`${master.host}:${master.port} was replaced as the master by`);
  await replacement.waitFor();
  await page.getByRole('listitem').getByText(/no longer replicates from .*, became writable/).waitFor();
  const oldMasterIn = (side: string) => page.getByRole('tree', { name: side }).getByRole('treeitem', { name: `:${master.port}` });
  await oldMasterIn('From').waitFor();
  expect(await oldMasterIn('To').count()).toBe(0);
  await page.getByRole('slider', { name: 'To' }).press('Home');
  await oldMasterIn('To').waitFor();
  await page.getByRole('slider', { name: 'From' }).press('Home');
  await page.getByText('Nothing between these two moments.').waitFor();
  await page.getByRole('slider', { name: 'From' }).press('End');
  await replacement.waitFor();
  await page.close();
}, 60_000);

test('every answer is what openapi.json says', async () => {
  const document = await orchestrator.ask<{ paths: Record<string, { get?: object }> }>('v3/openapi.json');
  const ajv = new Ajv2020({ strict: false }).addSchema(document, 'api');
  const [recovery] = await orchestrator.ask<Recovery[]>('audit-recovery');
  const [operation] = await orchestrator.ask<{ id: string }[]>('v3/operation-history');
  for (const [path, { get }] of Object.entries(document.paths)) {
    if (!get || path === '/events') continue;
    const answer = await orchestrator.ask(`v3${path.replace('{clusterHint}', encodeURIComponent(alias)).replace('{uid}', recovery?.UID ?? '').replace('{operationId}', operation?.id ?? '').replace('{host}/{port}/copy-check', `${replica.host}/${replica.port}/copy-check?server=${master.host}:${master.port}`).replace('/what-if', '/what-if?kill-dc=east')}`);
    const schema = `api#/paths/${encodeURIComponent(path.replaceAll('/', '~1'))}/get/responses/200/content/application~1json/schema`;
    expect.soft(ajv.validate({ $ref: schema }, answer) || ajv.errorsText(), path).toBe(true);
  }
}, 60_000);

test('every page is whole, clean and readable', async () => {
  const cluster = encodeURIComponent(alias);
  const plain = ['clusters', 'wall', 'clusters-analysis', 'audit-failure-detection', 'audit-recovery', 'audit', 'stores', 'group', 'discover', 'status', 'about'];
  const pages = { ...Object.fromEntries(plain.map((name) => [name, name])), recovery: 'audit-recovery/id/1', history: `cluster-history/${cluster}`, pools: `cluster-pools/${cluster}`, cluster: `cluster/alias/${cluster}` };
  const page = await open('/');
  for (const [name, path] of Object.entries(pages)) {
    await page.goto(orchestrator.url(`/web/${path}`));
    await page.getByText('Live', { exact: true }).waitFor();
    await page.locator('body', { hasNotText: 'Loading' }).waitFor();
    await page.locator('details').evaluateAll((all) => all.forEach((each) => each.setAttribute('open', '')));
    await expectAccessible(page, name);
    await expectReachableByKeyboard(page, name);
  }
  await page.getByLabel('Color by data center').check();
  await page.getByRole('treeitem').last().click();
  await expectAccessible(page, 'drawer');
  await page.keyboard.press('Control+k');
  await expectAccessible(page, 'palette');
  await page.close();
}, 400_000);

test('a recovery is acknowledged, and the dead master forgotten only when its name is typed', async () => {
  const page = await open('/web/audit-recovery/id/1');
  await page.getByLabel('What did you find?').fill('a cable');
  await page.keyboard.press('Enter');
  await page.getByText('by ann: a cable').waitFor();
  await page.goto(orchestrator.url(drawerOf(master)));
  const form = await unfold(page, 'Forget it');
  await form.getByLabel('to confirm').fill(master.host);
  expect(await form.getByRole('button').isDisabled()).toBe(true);
  await page.keyboard.type(`:${master.port}\n`);
  await until('it is forgotten', async () => (await orchestrator.ask<unknown[]>('all-instances')).length === 3);
  await page.close();
}, 60_000);

test('with automatic recoveries disabled, every page says so, and a dead master is recovered by hand', async () => {
  const page = await open('/web/status');
  await carryOut(page, 'Disable them', { 'to confirm': 'all clusters' });
  await page.getByText('Automatic recoveries are disabled for all clusters.').waitFor();
  const [recovery] = await orchestrator.ask<Recovery[]>('audit-recovery');
  const second = sandbox.servers.find((server) => server.port === recovery?.SuccessorKey?.Port);
  if (!second) throw new Error('the recovery has a successor');
  process.kill(second.pid, 'SIGKILL');
  await page.goto(orchestrator.url(drawerOf(second)));
  await page.locator('.headline strong').getByText('Dead master').waitFor();
  await page.getByRole('complementary').getByLabel('to confirm').first().fill(`${second.host}:${second.port}`);
  await page.keyboard.press('Enter');
  await until('it is replaced', async () => (await orchestrator.ask<Recovery[]>('audit-recovery')).filter((each) => each.IsSuccessful).length === 2);
  await page.close();
}, 60_000);

test('a cluster without a candidate has lost its protection, until that is accepted', async () => {
  await orchestrator.ask('ack-all-recoveries?comment=seen');
  for (const { host, port } of sandbox.servers.slice(1)) await orchestrator.ask(`register-candidate/${host}/${port}/must_not`);
  const page = await open('/');
  await page.locator('.tile.critical').getByText('Protection lost').waitFor();
  await (await unfold(page, 'Accept the loss')).getByLabel('Reason').fill('retired');
  await page.keyboard.press('Enter');
  await page.locator('.tile.warning').waitFor();
  await page.close();
}, 60_000);

test('leadership is transferred, a member removed, and another added', async () => {
  const page = await open('/web/group');
  const members = await orchestrator.ask<Member[]>('v3/group/members');
  const [next, removed] = members.some(({ name, role }) => name === 'node2' && role === 'leader') ? ['node1', 'node2'] : ['node2', 'node1'];
  await carryOut(page, `Transfer leadership to ${next}`);
  await page.getByRole('row', { name: new RegExp(`${next}.*leader 0 entries`) }).waitFor();
  await carryOut(page, `Remove ${removed}`, { 'to confirm': removed });
  await page.getByText(/^2 of 2 voters in contact/).waitFor();
  const form = await unfold(page, 'Add a member');
  const address = `127.0.0.1:${await freePort()}`;
  await form.getByLabel('Its Raft address').fill(address);
  await form.getByText(`Waiting for ${address}`).waitFor();
  const added = new Orchestrator();
  nodes.push(added);
  await added.start(sandbox, JSON.parse(await form.locator('pre').innerText()) as object);
  await form.getByRole('button', { name: 'Admit' }).click();
  await form.getByText(`${address} is a follower`).waitFor();
  await page.close();
}, 60_000);

test('what is not there says so', async () => {
  const page = await browser.newPage();
  const answer = await page.goto(orchestrator.url('/web/nonsense'));
  expect(answer?.status()).toBe(404);
  await page.getByRole('heading', { name: 'Page not found' }).waitFor();
  await page.close();
}, 60_000);

test('no page has complained', () => {
  expect(complaints).toEqual([]);
});

test('a lost server makes the page stale, and live again when it is back', async () => {
  const page = await open('/web/clusters');
  await page.getByText('Live').waitFor();
  await orchestrator.stop();
  await page.getByText(/Stale since \d\d:\d\d:\d\d/).waitFor();
  await orchestrator.resume();
  await page.getByText('Live').waitFor();
  await page.close();
}, 60_000);

test('the overview shows a missing node, and a group without a leader offers no changes', async () => {
  const page = await open('/web/clusters');
  await nodes.at(-1)?.stop();
  await page.getByText(/orchestrator: .*2 of 3 voters in contact/).getByRole('link').click();
  await page.getByText('Add a member').waitFor();
  await Promise.all(nodes.slice(1).map((node) => node.stop()));
  await page.getByText('Only a leader can change the group').waitFor();
  expect(await page.getByText(/Transfer leadership|Remove node/).count()).toBe(0);
  await page.close();
}, 60_000);
