/** How the programs of a store are found, started together and protected. */
import { chmodSync, mkdirSync, readFileSync, readdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test, vi } from 'vitest';
import { type NodeId, nodeNames } from '../../src/core/ids.ts';
import { inTemporary } from '../../src/core/machine-error.ts';
import { findProgram } from '../../src/environments/docker/images/host-programs.ts';
import { local } from '../../src/environments/local/local.ts';
import { ProcessLauncher } from '../../src/environments/local/process-launcher.ts';
import { identify, stoppedThreads } from '../../src/environments/real/process-table.ts';
import type { ConnectionPlace } from '../../src/protocol/service.ts';
import type { ServiceSystem } from '../../src/protocol/system.ts';
import type { NodeCommand } from '../../src/stores/definition.ts';
import { nodeCommand } from '../../src/stores/node-command.ts';
import { galera } from '../../stores/galera/galera.ts';
import { password } from '../../stores/password.ts';
import { postgres } from '../../stores/postgres/postgres.ts';
import { redis } from '../../stores/redis/redis.ts';
import { zookeeper } from '../../stores/zookeeper/zookeeper.ts';
import { Workplace } from '../integration/harness-program.ts';
import { ledgerNode } from './programs.ts';

const [n1] = nodeNames(1) as [NodeId];

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { mode: 0o755 });
}

const optionsOf = ({ options }: ServiceSystem) => ({
  bug: null,
  values: Object.fromEntries(options.map(({ name, fallback }) => [name, fallback])),
});

const deploy = (system: ServiceSystem, place: Workplace) =>
  local(ledgerNode).deploy(
    { system, options: optionsOf(system), bug: null, nodes: [n1], seed: 1, directory: place.folder },
    new AbortController().signal,
  );

function start(place: Workplace, programs: NodeCommand) {
  const life = new ProcessLauncher({
    launch: () => ({ command: nodeCommand('mykv', programs), directory: place.folder }),
    folder: place.folder,
    place: inTemporary(place.folder),
    onStarted: () => {},
    onGone: () => {},
  }).launch(1);
  return { life, [Symbol.dispose]: () => life.kill() };
}

/** A program that writes its pid to a file and keeps running. */
const sleeper = (place: Workplace, name: string) => ['sh', '-c', 'echo $$ >"$0" && exec sleep 600', place.path(name)];

async function pidOf(place: Workplace, name: string): Promise<number> {
  const read = (): number => Number(readFileSync(place.path(name), 'utf8'));
  await expect.poll(read).toBeGreaterThan(1);
  return read();
}

describe('a node with several programs', () => {
  test('has all of them paused, resumed and killed', async () => {
    using place = new Workplace();
    using node = start(place, { one: sleeper(place, 'one'), two: sleeper(place, "it's two") });
    const pids = [await pidOf(place, 'one'), await pidOf(place, "it's two")];
    expect(await node.life.stop(60_000)).toBe('is stopped (state T)');
    expect(pids.map(stoppedThreads)).toEqual([1, 1]);
    await node.life.resume(60_000);
    await expect.poll(() => pids.map(stoppedThreads)).toEqual([0, 0]);
    node.life.kill();
    await expect.poll(() => pids.map(identify)).toEqual([null, null]);
  });

  test.each([0, 3])('ends when one of them exits with status %i, and the log names it', async (code) => {
    using place = new Workplace();
    using node = start(place, { one: sleeper(place, 'one'), two: ['sh', '-c', `exit ${code}`] });
    expect(await node.life.exited).toEqual({ code, how: `exited with code ${code}` });
    expect(readFileSync(place.path('node.log'), 'utf8')).toBe(`Error: the program two exited with status ${code}.\n`);
  });

  test.each(['SIGKILL', 'SIGTERM'])('is not blamed if another process sends %s to one of them', async (signal) => {
    using place = new Workplace();
    using node = start(place, { one: sleeper(place, 'one'), two: sleeper(place, 'two') });
    const other = await pidOf(place, 'one');
    process.kill(await pidOf(place, 'two'), signal);
    const how = `was killed by ${signal}, which harness did not send`;
    expect(await node.life.exited).toMatchObject({ how, isEnvironmentFailure: true });
    await expect.poll(() => identify(other)).toBeNull();
  });
});

test('Redis is refused without redis-sentinel', async () => {
  using place = new Workplace();
  for (const name of ['sh', 'redis-server']) symlinkSync((await findProgram(name)) ?? name, place.path(name));
  vi.stubEnv('PATH', place.folder);
  await expect(deploy(redis, place).finally(() => vi.unstubAllEnvs())).rejects.toThrow(
    /^redis is not installed here: the program redis-sentinel was not found\. On Debian, run: apt-get install/,
  );
});

test.each([
  { system: redis, refusal: /Connection is closed/ },
  { system: postgres, refusal: /password/ },
])('$system.name refuses a client without the password', async ({ system, refusal }) => {
  using place = new Workplace();
  chmodSync(place.folder, 0o755);
  using connect = vi.spyOn(system, 'connect');
  await using cluster = await deploy(system, place);
  expect(cluster.findings()).toEqual([]);
  const [host = '', port = 0, given] = connect.mock.lastCall ?? [];
  const { addresses: _, ...foreign } = given as ConnectionPlace;
  // Otherwise pg throws outside of any call when the node is killed, which only the command line catches.
  for (const opened of connect.mock.settledResults) if (opened.type === 'fulfilled') opened.value.close();
  await expect(system.connect(host, port, foreign)).rejects.toThrow(refusal);
});

test('other users cannot read the password of Redis in its files', async () => {
  using place = new Workplace();
  await using cluster = await deploy(redis, place);
  expect(cluster.findings()).toEqual([]);
  const modes = readdirSync(place.folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((path) => readFileSync(path, 'utf8').includes(password))
    .map((path) => statSync(path).mode & 0o777);
  expect(modes).toEqual([0o600, 0o600]);
});

/** The output of the command of a node, in which stand-ins print what they are asked. */
async function outputOf(system: ServiceSystem, place: Workplace, env: Record<string, string>): Promise<string> {
  chmodSync(place.folder, 0o755);
  const directory = place.path('node');
  const address = (): string => '127.0.0.1:1';
  const { command, files = {} } = system.launch({
    self: n1,
    nodes: [n1],
    joins: false,
    life: 1,
    directory,
    options: optionsOf(system),
    addressOf: () => '127.0.0.1',
    clientOf: address,
    peerOf: address,
  });
  for (const [path, text] of Object.entries(files)) write(`${directory}/${path}`, text);
  const [program = '', ...words] = command;
  const PATH = `${place.path('bin')}:${process.env['PATH']}`;
  return (await execa(program, words, { env: { PATH, ...env }, all: true, reject: false })).all;
}

const echo = '#!/bin/sh\necho "$0 $*"\n';

describe('an installation on the PATH is preferred to the one of Debian:', () => {
  test('PostgreSQL', async () => {
    using place = new Workplace();
    for (const name of ['postgres', 'initdb']) write(place.path('bin', name), `${echo}exit 1`);
    expect(await outputOf(postgres, place, {})).toContain(place.path('bin/initdb --pgdata'));
  });

  test('ZooKeeper', async () => {
    using place = new Workplace();
    for (const path of ['bin/zkServer.sh', 'bin/java', 'lib/zookeeper-9.jar']) write(place.path(path), echo);
    expect(await outputOf(zookeeper, place, { JAVA_HOME: '' })).toContain(`-cp ${place.folder}/bin/../lib/* `);
  });

  test('MariaDB, with the Galera library beside it', async () => {
    using place = new Workplace();
    const paths = ['bin/mariadbd', 'bin/mariadb-install-db', 'lib64/galera-4/libgalera_smm.so'];
    for (const path of paths) write(place.path(path), echo);
    expect(await outputOf(galera, place, {})).toContain(`--wsrep-provider=${place.path(paths[2] ?? '')} `);
  });
});
