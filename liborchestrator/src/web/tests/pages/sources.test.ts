// The outside source of a cluster, in a real browser over real servers.
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { launch } from './browser.ts';
import { execute, Orchestrator, startSandbox, until, type Sandbox } from './processes.ts';

type Server = Sandbox['servers'][number];

const orchestrator = new Orchestrator();
let sandbox: Sandbox;
let browser: Browser;
let page: Page;

const nameOf = ({ host, port }: Server): string => `${host}:${port}`;

// `confirmation` is the text that an irreversible operation asks for.
async function carryOut(master: Server, label: string, given: { source?: Server; confirmation?: string } = {}): Promise<void> {
  const dialog = page.getByRole('dialog');
  await page.goto(orchestrator.url(`/web/cluster/instance/${master.host}/${master.port}`));
  await page.locator(`.card[data-name="${nameOf(master)}"]`).click();
  await page.getByLabel('Operation').selectOption({ label });
  if (given.source) await page.getByLabel('Source as HOST:PORT').fill(nameOf(given.source));
  await page.getByRole('button', { name: 'Dry run' }).click();
  if (given.confirmation) await dialog.getByLabel('to confirm').fill(given.confirmation);
  await dialog.getByRole('button', { name: label, exact: true }).click();
  await dialog.locator('.message.ok').waitFor();
}

async function changeSite(primary: Server, standby: Server): Promise<void> {
  const dialog = page.getByRole('dialog');
  await page.goto(orchestrator.url(`/web/cluster/instance/${primary.host}/${primary.port}`));
  await page.getByRole('button', { name: /^More/ }).click();
  const action = dialog.locator('details', { hasText: `Change the site to ${nameOf(standby)}` });
  await action.locator('summary').click();
  await action.getByLabel('to confirm').fill(await action.locator('code').innerText());
  await action.getByRole('button', { name: 'Change the site' }).click();
  await page.locator('.outcome').getByText(`${nameOf(standby)} takes writes`).waitFor();
}

beforeAll(async () => {
  browser = await launch();
  page = await browser.newPage({ viewport: { width: 1440, height: 1000 } });
  sandbox = await startSandbox('--servers', '2', '--layout', 'star');
  const { name, password } = sandbox.accounts.replication;
  await orchestrator.start(sandbox, { ReplicationUser: name, ReplicationPassword: password });
}, 120_000);

afterAll(async () => {
  await browser.close();
  await orchestrator.stop().finally(sandbox.end);
}, 60_000);

test('a cluster becomes a standby, takes the writes and returns them, is promoted, and is then fed', async () => {
  const [source, master] = sandbox.servers as [Server, Server];
  const hasChannel = (): boolean => execute(sandbox, 'SHOW ALL SLAVES STATUS', master).includes('outside');
  execute(sandbox, 'STOP SLAVE; RESET SLAVE ALL; SET GLOBAL gtid_domain_id = 7', master);
  await until('it is discovered', () => orchestrator.ask(`discover/${master.host}/${master.port}`));

  await carryOut(master, 'Make the cluster a standby', { source, confirmation: nameOf(master) });
  expect(hasChannel()).toBe(true);
  const card = page.locator(`.card[data-name="${nameOf(master)}"]`);
  await page.goto(orchestrator.url(`/web/cluster/instance/${master.host}/${master.port}`));
  await page.getByText(`${nameOf(source)}, 0 s behind`).waitFor();
  expect(await card.innerText()).toContain('MASTER');
  await carryOut(master, 'Stop replication');
  await card.getByText('not replicating').waitFor();
  await carryOut(master, 'Start replication');
  await until('the source is discovered', () => orchestrator.ask(`discover/${source.host}/${source.port}`));
  await page.goto(orchestrator.url(`/web/cluster/instance/${source.host}/${source.port}`));
  await page.getByText(`${nameOf(master)}, 0 s behind`).waitFor();
  const isReadOnly = (): string[] => [source, master].map((server) => execute(sandbox, 'SELECT @@read_only', server));
  await changeSite(source, master);
  expect(isReadOnly()).toEqual(['1', '0']);
  await changeSite(master, source);
  expect(isReadOnly()).toEqual(['0', '1']);
  await carryOut(source, 'Make the cluster a standby', { source: master, confirmation: nameOf(source) });
  await carryOut(master, 'Promote the standby', { confirmation: nameOf(master) });
  expect([hasChannel(), execute(sandbox, 'SELECT @@read_only', master)]).toEqual([false, '0']);

  await carryOut(master, 'Replicate from an outside source', { source });
  expect(hasChannel()).toBe(true);
  await carryOut(master, 'Remove the outside source');
  expect(hasChannel()).toBe(false);
}, 120_000);
