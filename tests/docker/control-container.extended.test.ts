/** Runs commands in the control container. Needs an engine, Compose, etcd, and root for debootstrap and setpriv. */
import { cpSync, existsSync, mkdirSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { firstOutput } from '../../src/environments/testing/first-output.ts';
import { requireEngine } from '../../src/environments/container-engine/engine.ts';
import { broadcastNode, flags, writeProgram } from '../integration/gossip-program.ts';
import { setNode } from '../integration/set-program.ts';
import { type CommandResult, TempProject, program } from '../integration/temp-project.ts';
import { exampleImage } from './compose-images.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { whyNoOtherUser } from './ordinary-user.ts';

const { docker } = await requireEngine();
const variables = { HARNESS_CONTROL_CONTAINER: 'always' };
const notice = 'in a Linux container';
const sameSteps = { code: 1, out: expect.stringMatching(/steps +the same/), err: expect.stringContaining(notice) };

const run = (project: TempProject, line: string): Promise<CommandResult> => project.harness(...line.split(' '));
const listContainers = () => docker.listContainers({ all: true, filters: { name: ['harness-.*-control'] } });

/** Runs the replay command that a search has printed. */
async function replayPrinted(project: TempProject, { out }: CommandResult, more = {}): Promise<CommandResult> {
  const command = /^ +replay +(.*)/m.exec(out)?.[1] ?? 'false';
  const env = { ...variables, ...more };
  const result = await execa('sh', ['-c', command], { cwd: project.folder, env, reject: false });
  return { code: result.exitCode ?? -1, out: result.stdout, err: result.stderr };
}

function gossipProject(gossip: string): TempProject {
  const project = new TempProject(variables);
  writeProgram(project, 'node.py', broadcastNode(gossip));
  return project;
}

// This test comes first, because it builds the image, which may take longer than a project allows a command.
test('doctor starts the container, and says why it is used', async () => {
  const { stdout } = await execa(program, ['doctor', '--env', 'sim', '--json'], { env: variables });
  expect(stdout).toMatch(/in a container.*HARNESS_CONTROL_CONTAINER.*Docker/);
});

test('a bug of a Python program is found, with files outside the working folder, and replayed', async () => {
  using project = gossipProject('sorted(fresh)');
  using other = new TempProject();
  const outputs = ['--store', other.path('runs'), `--json=${other.path('ci/result.json')}`];
  const found = await project.harness('explore', '--bin', './node.py', '--no-shrink', ...flags, ...outputs);
  expect(found).toMatchObject({ code: 1, out: expect.stringContaining('missing message') });
  expect(readdirSync(other.path('runs/latest'))).toEqual(expect.arrayContaining(['index.html', 'rate.png']));
  expect(JSON.parse(readFileSync(other.path('ci/result.json'), 'utf8'))).toMatchObject({ exitCode: 1 });
  expect(await replayPrinted(project, found)).toMatchObject(sameSteps);
});

test('the host finds the nodes of a Compose project and streams its image, and stale reads are found', async () => {
  const image = { ETCD_IMAGE: await exampleImage(await requireEngine(), 'ETCD_IMAGE') };
  using project = new TempProject({ ...variables, ...image });
  cpSync(join(import.meta.dirname, '../../examples/compose/etcd'), project.folder, { recursive: true });
  const search = '--set serializable=true --nemesis partition --seed 1 --seeds 5 --jobs 1 --no-shrink';
  const found = await run(project, `explore --compose compose.yaml --client ./client.mjs ${search}`);
  expect(found).toMatchObject({ code: 1, out: expect.stringContaining('violated linearizability') });
  expect(found.err.match(/to find its nodes/g)).toHaveLength(1);
  expect(await replayPrinted(project, found, image)).toMatchObject(sameSteps);
});

test('a disk sweep finds a file that is rewritten in place', async () => {
  using project = new TempProject(variables);
  writeProgram(project, 'node.py', setNode("write('state')"));
  const cases = '--workload g-set --node-count 1 --seed 1 --stages 1 --site truncate --no-shrink';
  const found = await run(project, `sweep disk --bin ./node.py ${cases}`);
  expect(found).toMatchObject({ code: 1, out: expect.stringMatching(/FAIL .* truncate state/) });
  expect(await replayPrinted(project, found)).toMatchObject(sameSteps);
});

test('the API returns the result, and an abort ends a search', async () => {
  using project = gossipProject('sorted(fresh)');
  writeProgram(project, 'fixed.py', broadcastNode('sorted(seen)'));
  const script = `
    import { explore } from '${new URL('../../dist/program/index.js', import.meta.url).href}';
    const options = { workload: 'broadcast', nemesis: ['partition'], nodeCount: 2, seed: 1, shrink: false };
    const controller = new AbortController();
    const log = (line) => line.startsWith('Measured') && controller.abort();
    const failed = await explore({ ...options, bin: './node.py' });
    const aborted = await explore({ ...options, bin: './fixed.py', for: '1h', log, signal: controller.signal });
    const refused = await explore({ ...options, bin: './none.py' }).catch(({ name }) => name);
    console.log(JSON.stringify([failed.verdict, failed.report, aborted.verdict, refused]));`;
  writeFileSync(project.path('search.mjs'), script);
  const { stdout } = await execa(process.execPath, ['search.mjs'], { cwd: project.folder, env: variables });
  const [verdict, report, ...others] = JSON.parse(stdout) as string[];
  expect([verdict, existsSync(report ?? ''), ...others]).toEqual(['failed', true, 'undecided', 'UsageError']);
});

test('Ctrl-C reports the results so far', async () => {
  using project = gossipProject('sorted(seen)');
  const { code, err } = await project.interrupted('Measured', 'explore', '--bin', 'node.py', '--for', '1h', ...flags);
  expect([code, err.match(/Interrupted:/g)?.length]).toEqual([2, 1]);
});

test('the container has no network or socket, writes only results, and ends if the host is killed', async () => {
  using project = gossipProject('sorted(seen)');
  const words = ['explore', '--bin', 'node.py', '--for', '1h', ...flags];
  const running = execa(program, words, { cwd: project.folder, env: variables, reject: false });
  await firstOutput(running.stdout);
  const [container] = await listContainers();
  const { HostConfig, Mounts } = await docker.getContainer(container?.Id ?? 'none').inspect();
  running.kill('SIGKILL');
  const capabilities = process.getuid?.() === 0 ? ['DAC_OVERRIDE', 'SETFCAP'] : [];
  expect(HostConfig).toMatchObject({ NetworkMode: 'none', Privileged: false, CapAdd: capabilities });
  const binds = Mounts.filter(({ Type }) => Type === 'bind').map(({ Source, RW }) => [Source, RW]);
  expect(Object.fromEntries(binds)).toEqual({ [project.folder]: false, [project.path('store')]: true });
  await expect.poll(listContainers).toEqual([]);
});

test("a normal user's results belong to that user", needs(whyNoOtherUser), async () => {
  using project = gossipProject('sorted(seen)');
  mkdirSync(project.path('home'));
  await execa('chown', ['-R', '65534:65534', project.folder]);
  // The checkout may be in root's home folder, so the user may read everything. Without the secure bit, the system call
  // `access` would ignore that capability.
  const capabilities = [
    '--securebits=+no_setuid_fixup',
    '--inh-caps=+dac_read_search',
    '--ambient-caps=+dac_read_search',
  ];
  const user = ['--reuid=65534', '--regid=65534', `--groups=${statSync('/var/run/docker.sock').gid}`, ...capabilities];
  const words = ['explore', '--bin', 'node.py', '--seeds', '1', ...flags];
  const env = { ...variables, HOME: project.path('home') };
  await execa('setpriv', [...user, process.execPath, program, ...words], { cwd: project.folder, env });
  expect(statSync(project.path('store/index.html'))).toMatchObject({ uid: 65534, gid: 65534 });
});

test('a missing interpreter gets the variable that adds it, and leaves no results folder', async () => {
  using project = new TempProject(variables);
  writeProgram(project, 'node.rb', '#!/usr/bin/env ruby\n');
  expect(await run(project, 'explore --bin node.rb --workload echo --store new/store')).toEqual({
    code: 254,
    out: '',
    err: expect.stringMatching(/node\.rb needs ruby.*export HARNESS_CONTROL_PACKAGES=ruby/s),
  });
  expect(readdirSync(project.folder)).toEqual(['node.rb']);
});

test('a globally installed client library is mounted from a copy', async () => {
  using prefix = new TempProject();
  using project = new TempProject();
  const libraries = prefix.path('lib/node_modules');
  mkdirSync(join(libraries, 'pg'), { recursive: true });
  writeFileSync(join(libraries, 'pg/index.js'), "exports.origin = 'the global folder';");
  const definition = `
    import { existsSync, readFileSync } from 'node:fs';
    import { createRequire } from 'node:module';
    import { defineStore } from 'harness-ts';
    if (existsSync('/harness/cache')) {
      const mounts = readFileSync('/proc/self/mountinfo', 'utf8').split('\\n').map((line) => line.split(' '));
      const source = mounts.find((fields) => fields[4] === '${libraries}/pg')[3];
      throw new Error(createRequire('${libraries}/')('pg').origin + ' from ' + source);
    }
    export default defineStore({ name: 'mine', claim: 'linearizable', ports: { client: 1 }, command: () => ['true'], client: () => ({}) });`;
  writeFileSync(project.path('mine.mjs'), definition);
  // Node also looks for the libraries in NODE_PATH.
  const env = { ...variables, NODE_PATH: libraries, XDG_CACHE_HOME: project.path('cache') };
  const words = ['test', '--env', 'sim', '--system', './mine.mjs'];
  const { stderr } = await execa(program, words, { cwd: project.folder, env, reject: false });
  expect(stderr).toMatch(/the global folder from \S*cache\/harness\/packages-/);
  expect(readdirSync(project.path('cache/harness')).filter((name) => name.startsWith('packages-'))).toEqual([]);
});
