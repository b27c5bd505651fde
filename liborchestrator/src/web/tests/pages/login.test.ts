// A server by itself, whose users log in before they act.
import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { expectAccessible, expectReachableByKeyboard, launch, unfold } from './browser.ts';
import { execute, Orchestrator, startSandbox, type Sandbox } from './processes.ts';

const orchestrator = new Orchestrator();
let sandbox: Sandbox;
let browser: Browser;

beforeAll(async () => {
  browser = await launch();
  sandbox = await startSandbox('--servers', '3', '--layout', 'star', '--consul');
}, 120_000);

afterEach(() => orchestrator.stop(), 60_000);

afterAll(async () => {
  await browser.close();
  await sandbox.end();
}, 60_000);

test('with a token one logs in, forces a failover, lets the old master rejoin, publishes, and is named for it', async () => {
  const [{ host, port } = { host: '', port: 0 }] = sandbox.servers;
  const master = `${host}:${port}`;
  execute(sandbox, 'CREATE DATABASE shop'); // rejoining compares GTIDs, so there must be one
  const { name, password } = sandbox.accounts.replication;
  await orchestrator.start(sandbox, {
    AuthenticationMethod: 'token',
    DiscoverySeeds: [master],
    ReplicationCredentialsQuery: `SELECT '${name}', '${password}'`,
    PreFailoverProcesses: ['/bin/true --password secret'],
    PostIntermediateMasterFailoverProcesses: ['false'],
  });
  const page = await browser.newPage();
  await page.goto(orchestrator.url('/web/login'));
  await page.getByLabel('Access token').fill('guess');
  await page.keyboard.press('Enter');
  await page.getByRole('alert').getByText('it does not exist').waitFor();
  await expectAccessible(page, 'login');
  await expectReachableByKeyboard(page, 'login');
  await page.getByLabel('Access token').fill(orchestrator.accessToken('bob'));
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: 'You are bob' }).waitFor();

  await page.goto(orchestrator.url(`/web/cluster/instance/${host}/${port}`));
  await page.getByRole('treeitem').nth(2).waitFor();
  await page.getByRole('button', { name: 'More' }).click();
  const form = await unfold(page, 'Force a failover');
  expect(await form.getByRole('list').innerText()).toBe('Before anything is changed: /bin/true');
  await form.getByLabel('to confirm').fill(master);
  await form.getByRole('button', { name: 'Fail over' }).click();
  await page.getByRole('row', { name: /recovered/ }).waitFor();

  await page.goto(orchestrator.url(`/web/cluster/instance/${host}/${port}?open`));
  await page.getByRole('complementary').getByRole('button', { name: 'Rejoin' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Rejoin' }).click();
  await page.getByRole('dialog').locator('.message.ok').waitFor();
  await page.keyboard.press('Escape');
  await page.getByRole('treeitem', { name: master, level: 2 }).waitFor();

  await page.goto(orchestrator.url('/web/stores'));
  await page.getByRole('button', { name: 'Publish all masters now' }).press('Enter');
  await page.getByText('All masters are published').waitFor();

  await page.keyboard.type('ga');
  for (const what of ['force-master-failover', 'rejoin', 'submit-masters-to-kv-stores']) await page.getByRole('row').filter({ hasText: `bob${what}` }).waitFor();
  await page.getByRole('link', { name: 'bob' }).click();
  await page.getByRole('button', { name: 'Log out' }).click();
  await page.getByRole('link', { name: 'Read-only' }).waitFor();
  await page.close();
}, 120_000);

test('a browser that has logged in as readonly asks again for who wants to act', async () => {
  await orchestrator.start(sandbox, { AuthenticationMethod: 'multi', HTTPAuthUser: 'dba', HTTPAuthPassword: 'secret' });
  // These are typed into the browser's dialog whenever it opens.
  const page = await browser.newPage({ httpCredentials: { username: 'dba', password: 'secret' } });
  await page.goto(orchestrator.url('/').replace('//', '//readonly:any@'));
  await page.goto(orchestrator.url('/web/login'));
  await page.getByRole('heading', { name: 'You are readonly' }).waitFor();
  await page.getByRole('link', { name: 'Log in as that user' }).click();
  await page.getByRole('heading', { name: 'You are dba' }).waitFor();
  await page.close();
}, 60_000);

test('by default, a browser behind a proxy sees only the login until it has a token', async () => {
  await orchestrator.start(sandbox, {});
  const made = await fetch(orchestrator.url('/api/create-api-token?name=eve&role=viewer'));
  const { Details: token } = (await made.json()) as { Details: string };
  const page = await browser.newPage({ extraHTTPHeaders: { 'X-Forwarded-For': '192.0.2.1' } });
  await page.goto(orchestrator.url('/web/clusters'));
  await page.getByText('must log in').waitFor();
  await expectAccessible(page, 'login of another host');
  await page.getByLabel('Access token').fill(token);
  await page.keyboard.press('Enter');
  await page.getByRole('link', { name: 'Read-only' }).waitFor();
  await page.getByText('Live', { exact: true }).waitFor();
  await page.close();
}, 120_000);

test('an operator is not offered the group, and is led to the login when the token has ended', async () => {
  await orchestrator.start(sandbox, {});
  const made = await fetch(orchestrator.url('/api/create-api-token?name=oda&role=operator'));
  const { Details: token } = (await made.json()) as { Details: string };
  const page = await browser.newPage({ extraHTTPHeaders: { 'X-Forwarded-For': '192.0.2.1' } });
  await page.goto(orchestrator.url('/web/stores'));
  await page.getByLabel('Access token').fill(token);
  await page.keyboard.press('Enter');
  await page.getByRole('button', { name: 'Go to' }).click();
  await page.getByRole('combobox').fill('Publish all');
  await page.getByRole('option', { name: 'Publish all masters' }).waitFor();
  await page.getByRole('combobox').fill('Transfer');
  await page.getByText('Nothing has such a name.').waitFor();
  await page.keyboard.press('Escape');

  const publish = page.getByRole('button', { name: 'Publish all masters now' });
  await publish.waitFor();
  expect((await fetch(orchestrator.url('/api/revoke-api-token?name=oda'))).status).toBe(200);
  // The page may have noticed already.
  await publish.evaluateAll((buttons) => buttons.forEach((button) => (button as HTMLElement).click()));
  await page.getByLabel('Access token').waitFor();
  await page.close();
}, 120_000);
