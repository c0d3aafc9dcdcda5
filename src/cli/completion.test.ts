import { expect, it } from 'vitest';
import { stores } from '../../systems/stores/index.ts';
import { catalogue } from '../catalogue/built-in.ts';
import { complete } from './completion.ts';

const variants = (nemesis: string): readonly string[] =>
  catalogue.nemeses[nemesis]?.variants.map(({ name }) => `${nemesis}:${name}`) ?? [];

const systems = [...Object.keys(catalogue.systems), ...Object.keys(stores)];
const bugs = Object.values(catalogue.systems).flatMap((system) => system.bugs.map(({ name }) => name));

const cases: readonly (readonly [line: string, offers: readonly string[]])[] = [
  ['harness te', ['test']],
  ['./bin/harness c', ['check', 'clean', 'completion']],
  ['harness -', ['--help', '--version']],
  ['harness help ex', ['explore', 'export']],
  ['harness sw', ['sweep']],
  ['harness sweep ', ['disk', 'network']],
  ['harness help sweep n', ['network']],
  ['harness sweep dsik ', []],
  ['harness sweep network --ho', ['--hold']],
  ['harness sweep disk --ho', []],
  ['harness sweep disk --system ', Object.keys(stores)],
  ['harness explore --sw', []],
  ['harness tets --sys', []],
  ['harness test --node-c', ['--node-count', '--node-cpus']],
  ['harness test --node-cpus 1 --node-c', ['--node-count']],
  [
    'harness test --set keys=3 --se',
    ['--set', '--services', '--second-recovery', '--selector', '--secret', '--seeds', '--seed'],
  ],
  ['harness test --ne', ['--nemesis', '--nemesis-interval', '--network']],
  ['harness test --wea', []],
  ['harness explore --no-l', ['--no-liveness']],
  ['harness test --system ', systems],
  ['harness test --system raf', ['raft']],
  ['harness test --system=red', ['--system=redis', '--system=redis-cluster']],
  ['harness test --workload co', ['converge', 'counter', 'coins', 'commands']],
  ['harness test --nemesis pa', ['packets', 'partition', 'pause']],
  ['harness test --nemesis a', ['all', 'admin']],
  ['harness test --nemesis partition:ri', ['partition:ring']],
  ['harness test --nemesis kill,pause:m', ['kill,pause:minority', 'kill,pause:majority']],
  ['harness test --nemesis admin,a', ['admin,all']],
  ['harness test --nemesis kill,k', []],
  ['harness test --nemesis partition:ring,partition:ri', []],
  ['harness test --nemesis kill,n', []],
  ['harness test --system raft --bug stale-', ['stale-read']],
  ['harness test --bug stale-', [...new Set(bugs.filter((name) => name.startsWith('stale-')))]],
  ['harness matrix --system raft,', systems.filter((name) => name !== 'raft').map((name) => `raft,${name}`)],
  [
    'harness matrix --workload register,co',
    ['register,converge', 'register,counter', 'register,coins', 'register,commands'],
  ],
  ['harness matrix --nemesis kill,pa', ['kill,packets', 'kill,partition', 'kill,pause']],
  [
    'harness matrix --nemesis kill,pause+k',
    ['kill,pause+kill', ...variants('kill').map((name) => `kill,pause+${name}`)],
  ],
  ['harness matrix --bug raft:stale-', ['raft:stale-read']],
  ['harness test --env d', ['docker']],
  ['harness doctor --env ', ['docker', 'local', 'kubernetes', 'sim']],
  ['harness list tw', ['two-phase-commit']],
  ['harness test --store s', []],
  ['harness check s', []],
];
it.each(cases)('%s', async (line, offers) => {
  expect(await complete(line)).toEqual(offers);
});

it('offers the bugs of the chosen system', async () => {
  const names = catalogue.systems['quorum']?.bugs.map(({ name }) => name);
  expect(await complete('harness explore --system quorum --bug ')).toEqual(names);
  expect(await complete('harness explore --system=quorum --bug ')).toEqual(names);
});
