/** Compares power losses after random operations with an oracle that only knows the folder's earlier states. */
import { describe, expect, it } from 'vitest';
import { type Random, seeded } from '../../../core/random.ts';
import { whyNoServers } from '../../supervisor/testing/facilities.ts';
import { needs } from '../../testing/needs.ts';
import { type ProbedDisk, useProbedDisks } from './testing/probed-disk.ts';

const sectorBytes = 512;
const blockBytes = 4096;

function drawOperation(random: Random): string {
  const path = (): string => random.pick(['a', 'b', 'c', 'd/a', 'd/b', 'e/a']);
  const file = random.below(3);
  const size = (): number => random.pick([0, 1, 300, 512, 1500, 4096, 5000]);
  const data = `${String.fromCharCode(97 + random.below(26))} ${1 + size()}`;
  const writes = [
    `write ${file} ${data}`,
    `pwrite ${file} ${data} ${size()}`,
    `mapped_write ${file} ${data} ${size()}`,
  ];
  const open = `open ${file} ${path()} ${random.pick(['', '', 'a', 't'])}`;
  const names = [`rename ${path()} ${path()}`, `link ${path()} ${path()}`, `unlink ${path()}`];
  const folders = ['mkdir d', 'rename d e', 'rmdir d', 'rmdir e', 'symlink nowhere s', 'unlink s'];
  const sizes = [
    `ftruncate ${file} ${size()}`,
    `truncate ${path()} ${size()}`,
    `fallocate ${file} 9000`,
    `punch ${file} ${size()} ${size()}`,
  ];
  return random.pick(random.pick([writes, writes, writes, [open], [open], names, names, folders, sizes]));
}

interface File {
  /** The contents since the last sync. */
  versions: string[];
}

class Oracle {
  /** The files by path, in each state since the last sync of any file. */
  #states: ReadonlyMap<string, File>[] = [new Map()];
  #byInode = new Map<bigint, File>();
  readonly #open = new Map<string, File | undefined>();

  observe(probed: ProbedDisk, operation: string): void {
    const [name, descriptor = '', opened = ''] = operation.split(' ');
    const state = new Map<string, File>();
    const byInode = new Map<bigint, File>();
    for (const [path, text] of Object.entries(probed.files())) {
      const inode = probed.inode(path);
      const file = byInode.get(inode) ?? this.#byInode.get(inode) ?? { versions: [] };
      file.versions.push(text);
      byInode.set(inode, file);
      state.set(path, file);
    }
    this.#byInode = byInode;
    this.#states.push(state);
    if (name === 'open') this.#open.set(descriptor, state.get(opened));
    if (name !== 'fsync') return;
    this.#states = [state];
    const file = this.#open.get(descriptor);
    if (file !== undefined) file.versions = file.versions.slice(-1);
  }

  allows(files: { readonly [path: string]: string }): boolean {
    return this.#states.some(
      (state) =>
        [...state.keys()].join() === Object.keys(files).join() &&
        [...state].every(([path, { versions }]) => isMixOf(versions, files[path] ?? '')),
    );
  }
}

/** Whether the size is that of a version or a block boundary between two, and each sector is that of a version. */
function isMixOf(versions: readonly string[], text: string): boolean {
  const sizes = versions.map(({ length }) => length);
  const isCut = text.length % blockBytes === 0 && text.length > Math.min(...sizes) && text.length < Math.max(...sizes);
  if (!isCut && !sizes.includes(text.length)) return false;
  for (let start = 0; start < text.length; start += sectorBytes) {
    const sector = text.slice(start, start + sectorBytes);
    const matches = (version: string): boolean => version.padEnd(text.length, '.').startsWith(sector, start);
    if (!versions.some(matches)) return false;
  }
  return true;
}

describe('a power loss', needs(whyNoServers), () => {
  const create = useProbedDisks();

  it('leaves a state that a file system may leave', () => {
    const cases = 100;
    let losses = 0;
    for (let seed = 0; seed < cases; seed++) {
      const random = seeded(seed);
      const probed = create(seed);
      const oracle = new Oracle();
      const script = ['open 0 a', 'open 1 b', 'open 2 c'];
      for (let count = random.below(50); count > 0; count--)
        script.push(random.chance(0.08) ? `fsync ${random.below(3)}` : drawOperation(random));
      for (const operation of script) if ((probed.run(operation)[0] ?? -1) >= 0) oracle.observe(probed, operation);
      const before = JSON.stringify(probed.files());
      const { paths } = probed.losePower(random.pick(['random', 'random', 'random', 'tear', 'all', 'data']));
      const after = JSON.stringify(probed.files());
      const isValid = oracle.allows(probed.files()) && (after === before || paths.length > 0);
      expect(isValid ? null : { seed, script, after, paths }).toBeNull();
      if (after !== before) losses++;
    }
    expect(losses).toBeGreaterThan(cases / 2);
  });
});
