import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { describe, expect, test, afterEach, beforeEach } from 'vitest';
import {
  type Owner,
  checkOwner,
  runLabels,
  parseOwner,
  currentOwner,
  type Resource,
  groupResources,
  removeRun,
  reapFolders,
  systemFolder,
  temporaryFolder,
} from './leftovers.ts';

const own = currentOwner();
const here = { scope: own.scope, remote: false };
/** An earlier process with the same PID. */
const dead: Owner = { ...own, process: { ...own.process, startedAt: '1' } };
const elsewhere = (changes: Partial<Owner['scope']>, owner: Owner = dead): Owner => ({
  ...owner,
  scope: { ...owner.scope, ...changes },
});

test('an owner survives a round trip through labels', () => {
  expect(parseOwner(runLabels('r1', own))).toEqual(own);
  expect(runLabels('r1', own)).toMatchObject({ 'harness.run': 'r1' });
});

test('incomplete labels identify no owner', () => {
  const labels = runLabels('r1', own);
  for (const name of Object.keys(labels).filter((label) => !/run|host/.test(label))) {
    const { [name]: _, ...rest } = labels;
    expect({ name, owner: parseOwner(rest) }).toEqual({ name, owner: null });
  }
  expect(parseOwner({ ...labels, 'harness.owner.pid': '0' })).toBeNull();
});

test('a machine without an ID is identified by its host name, even if its label is empty', () => {
  const nameless = { ...own, scope: { ...own.scope, machine: own.host } };
  expect(parseOwner({ ...runLabels('r1', own), 'harness.owner.machine': '' })).toEqual(nameless);
  expect(parseOwner(runLabels('r1', nameless))).toEqual(nameless);
});

describe('an owner', () => {
  test('is known to be alive or dead in the same boot and PID namespace', () => {
    expect([checkOwner(own, here), checkOwner(dead, here)]).toEqual(['alive', 'dead']);
  });

  test('has unknown liveness on another machine or in another PID namespace, even if the PID exists here', () => {
    expect(checkOwner(elsewhere({ machine: 'another' }), here)).toBe('unknown');
    expect(checkOwner(elsewhere({ machine: 'another' }, own), here)).toBe('unknown');
    expect(checkOwner(elsewhere({ namespace: 'another' }), here)).toBe('unknown');
    expect(checkOwner(null, here)).toBe('unknown');
  });

  test('is dead after a reboot, unless the engine is remote and may be shared with clones of this machine', () => {
    expect(checkOwner(elsewhere({ boot: 'earlier' }, own), here)).toBe('dead');
    expect(checkOwner(elsewhere({ boot: 'earlier' }, own), { ...here, remote: true })).toBe('unknown');
  });
});

const afar = { ...own, scope: { ...own.scope, machine: 'another' }, host: 'elsewhere' };

const found = (kind: Resource['kind'], name: string, owner: typeof own | null): Resource => ({
  kind,
  name,
  labels: owner === null ? {} : runLabels('r', owner),
});

test("groups a dead owner's resources by kind", () => {
  const all = [found('containers', 'c', dead), found('networks', 'w', dead), found('volumes', 'v', dead)];
  expect(groupResources('r', all, here)).toEqual({
    run: 'r',
    owner: dead,
    fate: 'dead',
    containers: ['c'],
    networks: ['w'],
    volumes: ['v'],
  });
});

test.each([
  ['a live owner, in any position', [dead, afar, own], 'alive', own],
  ['an owner of unknown liveness rather than a dead one', [dead, afar], 'unknown', afar],
  ['no owner if a label is missing', [dead, null], 'unknown', null],
] as const)('a run with several owners reports %s', (_, owners, fate, owner) => {
  const all = owners.map((each, index) => found('containers', String(index), each));
  expect(groupResources('r', all, here)).toMatchObject({ fate, owner });
});

/** Returns a mock engine with one resource of each kind. Removing the container fails until attempt `freeAt`. */
function busyEngine(freeAt: number): { readonly docker: Docker; readonly output: readonly string[] } {
  const there = new Set(['container', 'network', 'volume']);
  const output: string[] = [];
  let attempts = 0;
  const removing = (thing: string) => () => ({
    remove: async () => {
      const isBusy = thing === 'container' && ++attempts < freeAt;
      output.push(`${thing} ${isBusy ? 'is busy' : 'removed'}`);
      if (isBusy) throw new Error('container state improper');
      there.delete(thing);
    },
  });
  const docker = {
    listContainers: async () => (there.has('container') ? [{ Id: 'c', Labels: {} }] : []),
    listNetworks: async () => (there.has('network') ? [{ Id: 'w', Labels: {} }] : []),
    listVolumes: async () => ({ Volumes: there.has('volume') ? [{ Name: 'v', Labels: {} }] : [] }),
    getContainer: removing('container'),
    getNetwork: removing('network'),
    getVolume: removing('volume'),
  };
  return { docker: docker as unknown as Docker, output };
}

test('retries a busy container, and removes the network only after the last container', async () => {
  const { docker, output } = busyEngine(3);
  expect(await removeRun(docker, 'r', [0, 0, 0, 0])).toEqual([]);
  expect(output).toEqual([
    'container is busy',
    'container is busy',
    'container removed',
    'network removed',
    'volume removed',
  ]);
});

test('reports resources that cannot be removed, with the reason', async () => {
  const { docker } = busyEngine(Infinity);
  expect(await removeRun(docker, 'r', [0, 0])).toEqual(['container c: container state improper']);
});

let parent = '';
beforeEach(() => (parent = mkdtempSync(join(tmpdir(), 'folders-'))));
afterEach(() => rmSync(parent, { recursive: true }));

test('the folders of dead owners are removed recursively, and reported once', () => {
  const folders = [temporaryFolder('debian', parent, dead), temporaryFolder('docker', parent, dead)];
  for (const folder of folders) mkdirSync(join(folder, 'n1', 'records'), { recursive: true });
  expect(reapFolders(parent).toSorted()).toEqual(folders);
  expect(readdirSync(parent)).toEqual([]);
  expect(reapFolders(parent)).toEqual([]);
});

test('the folder of a machine without an ID is matched by host name', () => {
  const folder = temporaryFolder('docker', parent, { ...dead, scope: { ...own.scope, machine: '' } });
  temporaryFolder('docker', parent, { ...dead, scope: { ...own.scope, machine: '' }, host: 'another' });
  expect(reapFolders(parent, { ...own.scope, machine: own.host })).toEqual([folder]);
});

test('folders are kept if their owner is alive, remote or unknown, or if harness did not create them', () => {
  temporaryFolder('docker', parent);
  temporaryFolder('docker', parent, { ...dead, scope: { ...own.scope, machine: 'another' } });
  const unnamed = mkdtempSync(join(parent, 'harness-docker-'));
  const garbled = temporaryFolder('docker', parent, dead);
  writeFileSync(join(garbled, 'owner.json'), '{"process":');
  const foreign = join(parent, 'harness-docker-notes');
  mkdirSync(foreign);
  writeFileSync(join(foreign, 'owner.json'), JSON.stringify(dead));
  expect(reapFolders(parent)).toEqual([]);
  expect([unnamed, garbled, foreign].every((folder) => existsSync(folder))).toBe(true);
  expect(readdirSync(parent)).toHaveLength(5);
});

test('a folder that contains a mount is kept', () => {
  const folder = temporaryFolder('debian', parent, dead);
  mkdirSync(join(systemFolder(folder), 'proc', 'self'), { recursive: true });
  expect(reapFolders(parent)).toEqual([]);
});
