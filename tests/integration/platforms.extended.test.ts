/**
 * Tests the harness on other platforms, which are imitated by tests/fixtures/other-system.js and by scripts on the
 * PATH.
 */
import { once } from 'node:events';
import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { type Owner, currentOwner } from '../../src/environments/container-engine/leftovers.ts';
import { TempProject } from './temp-project.ts';

const preload = `--import ${new URL('../fixtures/other-system.js', import.meta.url).href}`;
const compiled = (path: string): string => new URL(`../../dist/src/environments/${path}`, import.meta.url).href;

describe('a second harness', () => {
  let project: TempProject;
  beforeEach(() => {
    project = new TempProject();
    mkdirSync(project.path('bin'));
    program('sysctl', 'case $2 in kern.bootsessionuuid) echo "$BOOT" ;; *) echo "{ sec = 1, usec = $$ }" ;; esac');
  });
  afterEach(() => project[Symbol.dispose]());

  const program = (name: string, script: string): void =>
    writeFileSync(project.path('bin', name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });

  /** Evaluates the expression in a new process on the imitated platform. */
  async function on<T>(system: string, expression: string, variables: object = {}): Promise<T> {
    const script = `
      import { checkOwner, currentOwner } from '${compiled('container-engine/leftovers.js')}';
      import { identify, pidScope } from '${compiled('real/process-table.js')}';
      console.log(JSON.stringify(${expression}));`;
    const PATH = `${project.path('bin')}:${process.env['PATH']}`;
    const env = { NODE_OPTIONS: preload, OTHER_SYSTEM: system, PATH, BOOT: 'first', ...variables };
    return JSON.parse((await execa(process.execPath, ['--input-type=module', '-e', script], { env })).stdout) as T;
  }

  /** Returns this test's process as its container labels would identify it on macOS. */
  const ownerOnMac = (): Promise<Owner> => on('darwin', `{ ...currentOwner(), process: identify(${process.pid}) }`);

  const checkOn = (system: string, owner: Owner, variables: object = {}): Promise<string> =>
    on(system, `checkOwner(${JSON.stringify(owner)}, { scope: pidScope(), remote: false })`, variables);

  /** Installs a `ps` that prints the start time in the caller's time zone, as on macOS. */
  const workingPs = (): void => program('ps', 'kill -0 "$4" && echo "S+   $(date -d @1000000000 "+%a %b %e %T %Y")"');

  test('on macOS tells live runs from dead ones, even after a change of the clock or time zone', async () => {
    workingPs();
    const owner = await ownerOnMac();
    const gone = { ...owner, process: { ...owner.process, pid: 2 ** 30 } };
    expect({
      corrected: await checkOn('darwin', owner),
      travelled: await checkOn('darwin', owner, { TZ: 'JST-9' }),
      rebooted: await checkOn('darwin', owner, { BOOT: 'second' }),
      gone: await checkOn('darwin', gone),
    }).toEqual({ corrected: 'alive', travelled: 'alive', rebooted: 'dead', gone: 'dead' });
  });

  test('on macOS leaves a run of version 0.1.0 alone', async () => {
    workingPs();
    const scope = { machine: hostname(), boot: '{ sec = 1, usec = 2 }', namespace: 'only' };
    expect(await checkOn('darwin', { ...(await ownerOnMac()), scope })).toBe('unknown');
  });

  test.each(['ps', 'sysctl'])('does not consider a run dead if %s fails in either harness', async (name) => {
    workingPs();
    const known = await ownerOnMac();
    program(name, '[ -n "$WORKS" ] || exit 1; echo "S Sun Sep  9 01:46:40 2001"');
    const unknown = await ownerOnMac();
    expect([await checkOn('darwin', known), await checkOn('darwin', unknown, { WORKS: 'yes' })]).toEqual([
      'unknown',
      'unknown',
    ]);
  });

  test('does not consider a run dead if /proc hides it', async () => {
    expect(await checkOn('hidepid', currentOwner())).toBe('unknown');
  });
});

describe('the command line', () => {
  const simulated = 'test --env sim --system raft --node-count 3 --time-limit 2 --rate 20'.split(' ');

  test('runs without permission for symbolic links, and finds the latest run', async () => {
    using project = new TempProject({ NODE_OPTIONS: preload, OTHER_SYSTEM: 'no-symlinks' });
    mkdirSync(project.path('store', 'older'), { recursive: true });
    symlinkSync('older', project.path('store', 'latest'));
    expect(await project.harness(...simulated, '--seed', '7')).toMatchObject({ code: 0, err: '' });
    expect(readdirSync(project.path('store'))).not.toContain('latest');
    expect(await project.harness('check', '--verbose')).toMatchObject({
      code: 0,
      out: expect.stringContaining('--seed 7'),
    });
    expect(await project.harness('replay')).toMatchObject({ code: 0, out: expect.stringMatching(/steps +the same/) });
  });

  test('on Windows names the supported platforms, checks a history, and starts no nodes', async () => {
    using project = new TempProject({ NODE_OPTIONS: preload, OTHER_SYSTEM: 'win32' });
    const note = 'harness is tested only on Linux. On Windows, try running it inside WSL2.';
    const write = (type: string): string => JSON.stringify({ process: 0, type, f: 'write', value: 1 });
    const read = (type: string): string => JSON.stringify({ process: 1, type, f: 'read', value: 1 });
    writeFileSync(
      project.path('history.jsonl'),
      [write('invoke'), write('ok'), read('invoke'), read('ok'), ''].join('\n'),
    );
    expect(await project.harness('check', 'history.jsonl')).toMatchObject({
      code: 0,
      err: expect.stringContaining(note),
    });
    expect(await project.harness('test', '--system', 'raft')).toEqual({
      code: 254,
      out: '',
      err: `${note}\nNodes cannot be started on Windows. Use WSL2, or --env sim.`,
    });
  });
});

test('npm test skips the container tests if the engine runs but no image can be built, as on a Mac', async () => {
  using project = new TempProject();
  const answers: { readonly [path: string]: unknown } = {
    _ping: 'OK',
    version: { Version: '28.0.0', ApiVersion: '1.48' },
    info: { OperatingSystem: 'Docker Desktop', OSType: 'linux', Architecture: 'riscv64', KernelVersion: '6.10' },
    'images/json': [],
  };
  await using engine = createServer(({ url = '' }, response) => {
    const answer = answers[url.replace(/^\/|\?.*/g, '')];
    response.writeHead(answer === undefined ? 404 : 200, { 'Content-Type': 'application/json', Connection: 'close' });
    response.end(JSON.stringify(answer ?? { message: 'No such image' }));
  }).listen(project.path('engine.sock'));
  await once(engine, 'listening');
  const { exitCode, stdout } = await execa('npx', ['vitest', 'run', '--project=docker'], {
    cwd: join(import.meta.dirname, '../..'),
    env: { DOCKER_HOST: `unix://${project.path('engine.sock')}`, HARNESS_PULL: 'never' },
    reject: false,
  });
  expect(stdout).toMatch(/^Skipped 1 test: The images could not be built.*riscv64.*Set HARNESS_PULL=missing/ms);
  expect(exitCode).toBe(0);
});
