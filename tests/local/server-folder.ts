/** Starts single servers on loopback, with the settings that a test of a built-in client needs. */
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { dirname } from 'node:path';
import { execa } from 'execa';
import { expect } from 'vitest';
import { poll } from '../../src/environments/os/timeouts.ts';
import type { ClientDefinition, Options, StoreAddress, StoreClient } from '../../src/store-api/definition.ts';
import { defaultOptions } from '../../src/store-api/options.ts';
import { withClient } from '../../systems/clients/primary.ts';
import { type CommandResult, TempProject } from '../integration/temp-project.ts';

const host = '127.0.0.1';
const postgresVersions = '/usr/lib/postgresql';
const postgresFolders = existsSync(postgresVersions)
  ? readdirSync(postgresVersions).map((version) => `${postgresVersions}/${version}/bin`)
  : [];
const PATH = [process.env['PATH'], '/usr/sbin', ...postgresFolders].join(':');

/** The prefix of a command that refuses to run as root. */
export const unprivileged: string =
  process.getuid?.() === 0 ? 'setpriv --reuid nobody --regid nogroup --clear-groups' : '';

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, host);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

export const addressAt = (
  client: Pick<ClientDefinition, 'options'>,
  port: number,
  options: Options = {},
): StoreAddress => ({
  host,
  port,
  url: `http://${host}:${port}`,
  node: 'n1',
  run: 'test',
  options: { ...defaultOptions(client.options), ...options },
});

/** Runs `action` on a new connection. */
export const onConnection = async <C extends StoreClient, T>(
  client: ClientDefinition<C>,
  address: StoreAddress,
  action: (own: C) => Promise<T> | undefined,
): Promise<T | undefined> =>
  await withClient(Promise.resolve(client.client(address)), async (own) => await action(own));

export async function awaitReady<C extends StoreClient>(
  client: ClientDefinition<C>,
  address: StoreAddress,
): Promise<void> {
  let answer: unknown;
  await poll(200_000, async () => {
    answer = await onConnection(client, address, (own) => client.ready?.(own, address)).catch(
      (error: unknown) => error,
    );
    return answer === true || null;
  });
  expect(answer).toBe(true);
}

/** A temporary folder. Disposing of it kills the servers that were started in it. */
export class ServerFolder implements AsyncDisposable {
  readonly project: TempProject = new TempProject();
  readonly #kills: (() => Promise<unknown>)[] = [];

  constructor() {
    chmodSync(this.project.folder, 0o777);
  }

  write(name: string, text: string): void {
    mkdirSync(dirname(this.project.path(name)), { recursive: true });
    writeFileSync(this.project.path(name), text);
  }

  /** Runs a shell command to its end, and returns its output. */
  async run(command: string): Promise<string> {
    return (await execa('sh', ['-ec', command], { cwd: this.project.folder, env: { PATH } })).stdout;
  }

  /** Starts a shell command in a process group of its own. */
  async start(command: string): Promise<void> {
    const options = { cwd: this.project.folder, env: { PATH }, detached: true, reject: false, all: true } as const;
    const server = execa('sh', ['-ec', command], options);
    let hasExited = false;
    const exited = server.then(({ all, exitCode = 0 }) => {
      hasExited = true;
      if (exitCode > 0) process.stderr.write(`${command}\n${all}\n`);
    });
    this.#kills.push(async () => {
      if (!hasExited) process.kill(-(server.pid as number), 'SIGKILL');
      await exited;
    });
    await once(server.nodeChildProcess, 'spawn');
  }

  /** Runs `harness test` without faults against the servers on these ports. */
  async test(
    client: string,
    claim: string,
    ports: readonly number[],
    ...more: readonly string[]
  ): Promise<CommandResult> {
    const nodes = ports.map((port) => `${host}:${port}`).join();
    const words = `test --client ${client} --claim ${claim} --nodes ${nodes} --seed 1 --time-limit 3`.split(' ');
    return await this.project.harness(...words, ...more);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#kills.map((kill) => kill()));
    this.project[Symbol.dispose]();
  }
}

/** Starts PostgreSQL, whose user `postgres` needs no password. `prepare` runs in the new data folder. */
export async function startPostgres(folder: ServerFolder, prepare: string = ':'): Promise<number> {
  const port = await freePort();
  await folder.run(`${unprivileged} sh -ec 'initdb -N -A trust -U postgres pg; cd pg; ${prepare}'`);
  await folder.start(`exec ${unprivileged} postgres -D pg -F -h ${host} -p ${port} -k ''`);
  return port;
}

/** Starts MariaDB, whose user `root` needs no password. */
export async function startMariadb(folder: ServerFolder, flags: string = ''): Promise<number> {
  const port = await freePort();
  const common = '--no-defaults --datadir=$PWD/my --innodb-log-file-size=4M';
  await folder.run(`mariadb-install-db ${common} --auth-root-authentication-method=normal --skip-test-db`);
  await folder.start(
    `exec mariadbd ${common} --user=$(id -un) --socket=$PWD/my.sock --bind-address=${host} --port=${port} ${flags}`,
  );
  return port;
}
