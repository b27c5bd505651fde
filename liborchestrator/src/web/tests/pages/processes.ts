// Real MySQL servers in a sandbox, and real orchestrator servers that know them.
import { execFileSync, spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, openSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

const programs = process.env['ORCHESTRATOR_PROGRAMS'] ?? '';
const serverLogPath = process.env['ORCHESTRATOR_SERVER_LOG'];
const serverLog = serverLogPath ? openSync(serverLogPath, 'a') : 'inherit';
export const urlPrefix = '/orc';

export interface Sandbox {
  end: () => Promise<void>;
  consul: string | null;
  directory: string;
  seed: string;
  accounts: Record<'recovery' | 'replication' | 'root', { name: string; password: string }>;
  servers: { host: string; port: number; pid: number }[];
}

// Below the ports of outgoing connections and of the sandbox, so that it is still free when a server starts again.
let nextPort = 11_000 + (process.pid % 300) * 10;

export async function freePort(): Promise<number> {
  for (;;) {
    const port = nextPort++;
    const server = createServer().listen(port, '127.0.0.1');
    if (!(await once(server, 'listening').catch(() => false))) continue;
    await once(server.close(), 'close');
    return port;
  }
}

export async function until<T>(what: string, look: () => Promise<T | undefined | false>, milliseconds = 30_000): Promise<T> {
  const end = Date.now() + milliseconds;
  for (;;) {
    const found = await look().catch(() => undefined);
    if (found) return found;
    if (Date.now() > end) throw new Error(`${what}: not within ${milliseconds} ms`);
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

export async function startSandbox(...options: string[]): Promise<Sandbox> {
  const child = spawn(join(programs, 'orchestrator-sandbox'), ['--json', ...options], { stdio: ['pipe', 'pipe', 'inherit'] });
  const end = async () => {
    child.stdin.end();
    if (child.exitCode === null) await once(child, 'exit');
  };
  for await (const line of createInterface(child.stdout)) {
    const sandbox = { ...(JSON.parse(line) as Sandbox), end };
    // As on any master that was once promoted, the server then does not tell that its option file lacks read_only.
    execute(sandbox, 'SET GLOBAL read_only = 0');
    return sandbox;
  }
  throw new Error('the sandbox did not start');
}

function clientOf({ accounts: { root } }: Sandbox, server: Sandbox['servers'][number] | undefined) {
  const options = ['--no-defaults', '--unbuffered', `--host=${server?.host}`, `--port=${server?.port}`, `--user=${root.name}`];
  return { options, env: { ...process.env, MYSQL_PWD: root.password } };
}

export function execute(sandbox: Sandbox, statement: string, server = sandbox.servers[0]): string {
  const { options, env } = clientOf(sandbox, server);
  return execFileSync('mariadb', [...options, '--skip-column-names'], { input: statement, env, encoding: 'utf8' }).trim();
}

// Executes the statement in a session that stays, with its locks, until the result is called.
export async function holdLocks(sandbox: Sandbox, statement: string, server: Sandbox['servers'][number]): Promise<() => void> {
  const { options, env } = clientOf(sandbox, server);
  const client = spawn('mariadb', options, { env, stdio: ['pipe', 'pipe', 'inherit'] });
  client.stdin.write(`${statement}; SELECT 'held';\n`);
  await once(client.stdout, 'data');
  return () => client.stdin.end();
}

export class Orchestrator {
  private server: ChildProcess | undefined;
  private configuration = '';
  port = 0;

  async start(sandbox: Sandbox, more: object = {}): Promise<void> {
    this.port = await freePort();
    const directory = join(sandbox.directory, `orchestrator-${this.port}`);
    mkdirSync(directory);
    this.configuration = join(directory, 'orchestrator.conf.json');
    const { name, password } = sandbox.accounts.recovery;
    const settings = {
      ListenAddress: `127.0.0.1:${this.port}`,
      URLPrefix: urlPrefix,
      MySQLTopologyUser: name,
      MySQLTopologyPassword: password,
      SQLite3DataFile: join(directory, 'state.sqlite3'),
      RecoverMasterClusterFilters: ['*'],
      PreferConsistencyClusterFilters: [],
      InstancePollSeconds: 1,
      DiscoverByShowSlaveHosts: true,
      HostnameResolveMethod: 'none',
      MySQLHostnameResolveMethod: 'none',
      AuditToBackendDB: true,
      ConsulAddress: sandbox.consul ?? '',
      HTTPAdvertise: `http://127.0.0.1:${this.port}`,
      RaftDataDir: join(directory, 'raft'),
      ...more,
    };
    writeFileSync(this.configuration, JSON.stringify(settings), { mode: 0o600 });
    await this.resume();
  }

  async resume(): Promise<void> {
    this.server = spawn(join(programs, 'orchestrator'), ['-config', this.configuration, 'http'], { stdio: ['ignore', 'ignore', serverLog] });
    await until('the server answers', async () => [200, 401].includes((await fetch(this.url('/api/lb-check'))).status));
  }

  // Throws when the server has crashed, now or earlier.
  async stop(signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<void> {
    const server = this.server;
    this.server = undefined;
    if (!server) return;
    if (server.kill(signal)) await once(server, 'exit');
    const ending = server.exitCode ?? server.signalCode;
    if (ending !== (signal === 'SIGKILL' ? signal : 0)) throw new Error(`the server on port ${this.port} has ended with ${ending}`);
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.server?.kill(signal);
  }

  // The column LAG in the cluster's row of `orchestrator-client status`.
  lagInStatus(cluster: string): string {
    const env = { ...process.env, ORCHESTRATOR_API: this.url('/api') };
    const { stdout, stderr } = spawnSync(join(programs, 'orchestrator-client'), ['status', cluster], { env, encoding: 'utf8' });
    const lag = /^CLUSTER .*\n(?:\S+ +){4}(\d+ s|-) /m.exec(stdout)?.[1];
    if (!lag) throw new Error(`status has printed no lag: ${stdout}${stderr}`);
    return lag;
  }

  accessToken(owner: string): string {
    return execFileSync(join(programs, 'orchestrator'), ['-config', this.configuration, '-c', 'access-token', '-owner', owner], { encoding: 'utf8' }).trim();
  }

  url(path: string): string {
    return `http://127.0.0.1:${this.port}${urlPrefix}${path}`;
  }

  async ask<T>(path: string): Promise<T> {
    const response = await fetch(this.url(`/api/${path}`), { headers: { 'X-Forwarded-User': 'ann' } });
    if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
    return (await response.json()) as T;
  }
}

// The nodes are named node0, node1 …, and node1 leads.
export async function startGroup(sandbox: Sandbox, nodes: [Orchestrator, ...Orchestrator[]], more: object): Promise<void> {
  const addresses = await Promise.all(nodes.map(async () => `127.0.0.1:${await freePort()}`));
  await Promise.all(nodes.map((node, at) => node.start(sandbox, { ...more, RaftEnabled: true, RaftNodes: addresses, RaftNodeId: `node${at}`, RaftBind: addresses[at] })));
  const [first] = nodes;
  await until('leadership is handed over', () => first.ask('raft-yield/node1'));
  await until('node1 leads', async () => (await first.ask('raft-leader')) === addresses[1] && first.ask('routed-leader-check'));
}
