/**
 * Checks the nodes that `--compose` selects, and that its runs can be checked without Docker. Needs an engine, Compose,
 * etcd, Redis, a C compiler and user namespaces.
 */
import { cpSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { requireEngine } from '../../src/environments/container-engine/engine.ts';
import { TempProject, program } from '../integration/temp-project.ts';
import { exampleImage } from './compose-images.ts';

/** The fields of results.json that the test reads. */
interface Results {
  readonly command: string;
  readonly outcome: { readonly kind: string; readonly exitCode: number; readonly headline: string };
  readonly services: { readonly [node: string]: string };
}

const root = join(import.meta.dirname, '../..');
const engine = await requireEngine();
const images = {
  ETCD_IMAGE: await exampleImage(engine, 'ETCD_IMAGE'),
  NODE_IMAGE: await exampleImage(engine, 'NODE_IMAGE'),
  REDIS_IMAGE: await exampleImage(engine, 'REDIS_IMAGE'),
};
const common = 'test --compose compose.yaml --client ./client.mjs --env sim --seed 1 --rate 25 --time-limit 6';

/** Copies a package and its dependencies into the wallet's API, as `npm install --prefix api` would. */
function install(folder: string, name: string): void {
  const from = join(root, 'node_modules', name);
  cpSync(from, join(folder, 'api/node_modules', name), { recursive: true });
  const { dependencies = {} } = JSON.parse(readFileSync(join(from, 'package.json'), 'utf8')) as {
    dependencies?: object;
  };
  for (const other of Object.keys(dependencies)) install(folder, other);
}

/** Returns the folder of the copy. It has the example's name, because a store is named after its folder. */
function copyExample(project: TempProject, name: string): string {
  const folder = project.path(name);
  cpSync(join(root, 'examples/compose', name), folder, { recursive: true });
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  if (name === 'wallet') install(folder, 'ioredis');
  return folder;
}

/** Runs the CLI. Its folder is on the PATH, so that the commands that it prints start with `harness`. */
async function harness(cwd: string, words: string, variables: { readonly PATH?: string; DOCKER_HOST?: string } = {}) {
  const PATH = `${dirname(program)}${delimiter}${variables.PATH ?? process.env['PATH']}`;
  const env = { ...images, ...variables, PATH, NO_COLOR: '1' };
  const result = await execa(process.execPath, [program, ...words.split(' ')], { cwd, env, reject: false });
  if (result.exitCode === undefined || result.exitCode > 2) throw new Error(result.stdout + result.stderr);
  return result;
}

const readStored = (folder: string, file: string): string => readFileSync(join(folder, 'store/latest', file), 'utf8');

/** Returns the nodes at which the clients' operations completed. */
function nodesWithOperations(folder: string): readonly string[] {
  const events = readStored(folder, 'history.jsonl')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { process: unknown; node?: string });
  return [
    ...new Set(events.flatMap(({ process, node }) => (typeof process === 'number' ? (node ?? []) : []))),
  ].toSorted();
}

it.each([
  ['etcd', '--nemesis kill:etcd --services etcd1:2379,etcd2:2379,etcd3:faults', ['etcd1', 'etcd2', 'etcd3']],
  ['wallet', '--nemesis packets', ['api-1', 'api-2', 'redis']],
])('%s passes with %s, and its third node gets no operations', async (name, flags, [n1, n2, n3]) => {
  using project = new TempProject();
  const folder = copyExample(project, name);

  const { exitCode, stdout } = await harness(folder, `${common} --nemesis-interval 1 ${flags}`);

  const { outcome, services, command } = JSON.parse(readStored(folder, 'results.json')) as Results;
  const stored = JSON.parse(readStored(folder, 'test.json')) as { command: string };
  expect({ exitCode, stdout }).toEqual({ exitCode: 0, stdout });
  expect([services, nodesWithOperations(folder)]).toEqual([{ n1, n2, n3 }, ['n1', 'n2']]);
  expect(command).toMatch(new RegExp(`--services ${n1}:\\d+,${n2}:\\d+,${n3}\\S*:faults `));
  expect(stored.command).toBe(command);

  rmSync(join(folder, 'compose.yaml'));
  const withoutDocker = { PATH: project.path('missing'), DOCKER_HOST: `unix://${project.path('missing.sock')}` };
  const checked = await harness(folder, 'check --json', withoutDocker);
  expect(checked.exitCode).toBe(exitCode);
  expect(JSON.parse(checked.stdout)).toMatchObject({ outcome, services, command });
});
