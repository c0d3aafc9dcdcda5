/** Runs the CLI on a copy of a folder of examples/compose. */
import { cpSync, symlinkSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';
import { requireEngine } from '../../src/environments/container-engine/engine.ts';
import { type CommandResult, TempProject } from '../integration/temp-project.ts';
import { exampleImage } from './compose-images.ts';

const imageVariables = { etcd: 'ETCD_IMAGE', 'redis-sentinel': 'REDIS_IMAGE', kv: 'NODE_IMAGE' } as const;
const inCheckout = (path: string): string => fileURLToPath(new URL(`../../${path}`, import.meta.url));

export const composeFlags: readonly string[] = ['--compose', 'compose.yaml', '--client', './client.mjs'];

/** Returns the fields of a client's file with which a project of kv nodes and jobs needs no discovery. */
export function decidedFields(services: object): string {
  const jobs = ['init', 'setup'].filter((name) => name in services).map((name) => `${name}:job`);
  return `services: ${JSON.stringify(['kv*:8080', ...jobs])}, startWithin: 30,`;
}

export async function copyExample(name: keyof typeof imageVariables): Promise<TempProject> {
  const variable = imageVariables[name];
  const project = new TempProject({ [variable]: await exampleImage(await requireEngine(), variable) });
  cpSync(inCheckout(`examples/compose/${name}`), project.folder, { recursive: true });
  symlinkSync(inCheckout('node_modules'), project.path('node_modules'));
  return project;
}

/** Lists all containers, networks and volumes, because leftovers may lack the labels of a run. */
export async function listResources(): Promise<readonly string[]> {
  const { docker } = await requireEngine();
  return [
    ...(await docker.listContainers({ all: true })).map(({ Names }) => Names.join()),
    ...(await docker.listNetworks()).map(({ Name }) => Name),
    ...((await docker.listVolumes()).Volumes ?? []).map(({ Name }) => Name),
  ];
}

/** Polls, because another test may be using the engine. */
export async function expectNothingLeft(before: readonly string[]): Promise<void> {
  const added = (await listResources()).filter((name) => !before.includes(name));
  await expect
    .poll(async () => (await listResources()).filter((name) => added.includes(name)), { interval: 500 })
    .toEqual([]);
}

/** Runs `harness test`, and checks that it leaves nothing on the engine. */
export async function testCompose(project: TempProject, flags: string): Promise<CommandResult> {
  const before = await listResources();
  const result = await project.harness('test', ...composeFlags, '--seed', '1', ...flags.split(' '));
  await expectNothingLeft(before);
  return result;
}
