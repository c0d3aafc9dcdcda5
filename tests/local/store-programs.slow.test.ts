/** Tests how a store's programs are located, run as a group and password-protected. */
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
import type { ConnectionContext } from '../../src/protocol/store-node.ts';
import { launchNode } from '../../src/protocol/store-accessors.ts';
import type { StoreSystem } from '../../src/protocol/system.ts';
import type { NodeCommand } from '../../src/store-api/definition.ts';
import { nodeCommand } from '../../src/store-api/node-command.ts';
import { password } from '../../systems/stores/password.ts';
import { stores } from '../../systems/stores/index.ts';
import { TempProject } from '../integration/temp-project.ts';
import { ledgerNode } from './programs.ts';

const [n1] = nodeNames(1) as [NodeId];

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { mode: 0o755 });
}

const { galera, postgres, redis, zookeeper } = stores as Record<
  'galera' | 'postgres' | 'redis' | 'zookeeper',
  StoreSystem
>;

const defaultOptions = ({ options }: StoreSystem) => ({
  bug: null,
  values: Object.fromEntries(options.map(({ name, fallback }) => [name, fallback])),
});

const deploy = (system: StoreSystem, project: TempProject) =>
  local(ledgerNode).deploy(
    {
      system,
      options: defaultOptions(system),
      bug: null,
      nodes: [n1],
      seed: 1,
      directory: project.folder,
    },
    new AbortController().signal,
  );

function start(project: TempProject, programs: NodeCommand) {
  const incarnation = new ProcessLauncher({
    launch: () => ({ command: nodeCommand('mykv', programs), directory: project.folder }),
    folder: project.folder,
    location: inTemporary(project.folder),
    onStarted: () => {},
    onGone: () => {},
  }).launch(1);
  return { incarnation, [Symbol.dispose]: () => incarnation.kill() };
}

/** A program that writes its pid to a file and keeps running. */
const sleeper = (project: TempProject, name: string) => [
  'sh',
  '-c',
  'echo $$ >"$0" && exec sleep 600',
  project.path(name),
];

async function readPid(project: TempProject, name: string): Promise<number> {
  const read = (): number => Number(readFileSync(project.path(name), 'utf8'));
  await expect.poll(read).toBeGreaterThan(1);
  return read();
}

describe('a node with several programs', () => {
  test('has all of them paused, resumed and killed', async () => {
    using project = new TempProject();
    using node = start(project, { one: sleeper(project, 'one'), two: sleeper(project, "it's two") });
    const pids = [await readPid(project, 'one'), await readPid(project, "it's two")];
    expect(await node.incarnation.stop(60_000)).toBe('is stopped (state T)');
    expect(pids.map(stoppedThreads)).toEqual([1, 1]);
    await node.incarnation.resume(60_000);
    await expect.poll(() => pids.map(stoppedThreads)).toEqual([0, 0]);
    node.incarnation.kill();
    await expect.poll(() => pids.map(identify)).toEqual([null, null]);
  });

  test.each([0, 3])('exits when one of them exits with status %i, and logs which one', async (code) => {
    using project = new TempProject();
    using node = start(project, { one: sleeper(project, 'one'), two: ['sh', '-c', `exit ${code}`] });
    expect(await node.incarnation.exited).toEqual({ code, how: `exited with code ${code}` });
    expect(readFileSync(project.path('node.log'), 'utf8')).toBe(`Error: the program two exited with status ${code}.\n`);
  });

  test.each(['SIGKILL', 'SIGTERM'])('is not blamed if another process sends %s to one of them', async (signal) => {
    using project = new TempProject();
    using node = start(project, { one: sleeper(project, 'one'), two: sleeper(project, 'two') });
    const other = await readPid(project, 'one');
    process.kill(await readPid(project, 'two'), signal);
    const how = `was killed by ${signal}, which harness did not send`;
    expect(await node.incarnation.exited).toMatchObject({ how, isEnvironmentFailure: true });
    await expect.poll(() => identify(other)).toBeNull();
  });
});

test('Redis is refused without redis-sentinel', async () => {
  using project = new TempProject();
  for (const name of ['sh', 'redis-server']) symlinkSync((await findProgram(name)) ?? name, project.path(name));
  vi.stubEnv('PATH', project.folder);
  await expect(deploy(redis, project).finally(() => vi.unstubAllEnvs())).rejects.toThrow(
    /^redis is not installed here: the program redis-sentinel was not found\. On Debian, run: apt-get install/,
  );
});

test.each([
  { system: redis, refusal: /NOAUTH/ },
  { system: postgres, refusal: /password/ },
])('$system.name refuses a client without the password', async ({ system, refusal }) => {
  using project = new TempProject();
  using connect = vi.spyOn(system, 'connect');
  await using cluster = await deploy(system, project);
  expect(cluster.findings()).toEqual([]);
  const [host = '', port = 0, given] = connect.mock.lastCall ?? [];
  const { addresses: _, ...foreign } = given as ConnectionContext;
  // Close the open clients. Otherwise pg throws an uncaught error when the node is killed, which only the CLI handles.
  for (const opened of connect.mock.settledResults) if (opened.type === 'fulfilled') opened.value.close();
  await expect(system.connect(host, port, foreign)).rejects.toThrow(refusal);
});

test('other users cannot read the password of Redis in its files', async () => {
  using project = new TempProject();
  await using cluster = await deploy(redis, project);
  expect(cluster.findings()).toEqual([]);
  const modes = readdirSync(project.folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((path) => readFileSync(path, 'utf8').includes(password))
    .map((path) => statSync(path).mode & 0o777);
  expect(modes).toEqual([0o600, 0o600]);
});

/** Runs a node's command against stub programs that echo their arguments, and returns the output. */
async function runWithStubs(system: StoreSystem, project: TempProject, env: Record<string, string>): Promise<string> {
  chmodSync(project.folder, 0o755);
  const directory = project.path('node');
  const address = (): string => '127.0.0.1:1';
  const { command, files = {} } = launchNode(system, {
    self: n1,
    nodes: [n1],
    joins: false,
    life: 1,
    directory,
    options: defaultOptions(system),
    addressOf: () => '127.0.0.1',
    clientOf: address,
    peerOf: address,
  });
  for (const [path, text] of Object.entries(files)) write(`${directory}/${path}`, text);
  const [program = '', ...words] = command;
  const PATH = `${project.path('bin')}:${process.env['PATH']}`;
  return (await execa(program, words, { env: { PATH, ...env }, all: true, reject: false })).all;
}

const echo = '#!/bin/sh\necho "$0 $*"\n';

describe("an installation on the PATH is preferred to Debian's:", () => {
  test('PostgreSQL', async () => {
    using project = new TempProject();
    for (const name of ['postgres', 'initdb']) write(project.path('bin', name), `${echo}exit 1`);
    expect(await runWithStubs(postgres, project, {})).toContain(project.path('bin/initdb --pgdata'));
  });

  test('ZooKeeper', async () => {
    using project = new TempProject();
    for (const path of ['bin/zkServer.sh', 'bin/java', 'lib/zookeeper-9.jar']) write(project.path(path), echo);
    expect(await runWithStubs(zookeeper, project, { JAVA_HOME: '' })).toContain(`-cp ${project.folder}/bin/../lib/* `);
  });

  test('MariaDB, with the Galera library beside it', async () => {
    using project = new TempProject();
    const paths = ['bin/mariadbd', 'bin/mariadb-install-db', 'lib64/galera-4/libgalera_smm.so'];
    for (const path of paths) write(project.path(path), echo);
    expect(await runWithStubs(galera, project, {})).toContain(`--wsrep-provider=${project.path(paths[2] ?? '')} `);
  });
});
