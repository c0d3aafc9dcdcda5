import {
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { needs } from '../testing/needs.ts';
import { IoGroup, whyNoIoLimits } from './io-group.ts';
import type { Ownership } from './owners.ts';
import { OwnerFile, reapDeadOwners } from './owners.ts';
import type { ProcessIdentity } from '../real/process-table.ts';
import { identify, isAlive, pidScope } from '../real/process-table.ts';

let temporary = '';
let owners = '';
let closing: (() => unknown)[] = [];
beforeEach(() => {
  temporary = mkdtempSync(join(tmpdir(), 'owners-'));
  owners = join(temporary, 'harness-owners-0');
  mkdirSync(owners);
});
afterEach(async () => {
  for (const close of closing) await close();
  closing = [];
  rmSync(temporary, { recursive: true });
});

/** A process that sleeps until it is killed. */
const sleeper = (): { readonly identity: ProcessIdentity; readonly ended: Promise<string | undefined> } => {
  const child = execa('sleep', ['60'], { reject: false });
  closing.push(() => child.kill('SIGKILL'));
  return {
    identity: identify(child.pid as number) as ProcessIdentity,
    ended: child.then(({ signal }) => signal),
  };
};

const me = identify(process.pid) as ProcessIdentity;
/** An earlier process with the same pid. */
const dead: ProcessIdentity = { ...me, startedAt: '1' };

const written = (ownership: Partial<Ownership>): string => {
  const folder = mkdtempSync(join(temporary, 'harness-run-'));
  const name = join(owners, `${readdirSync(owners).length}.json`);
  writeFileSync(name, JSON.stringify({ harness: dead, scope: pidScope(), folder, processes: [], ...ownership }));
  return folder;
};

describe('owner files', () => {
  test('record the owner of processes, and are removed by that owner', () => {
    const file = new OwnerFile(join(temporary, 'harness-run-x'), owners);
    file.add(dead);
    const held = (): unknown => JSON.parse(readFileSync(file.path, 'utf8')) as unknown;
    const ownership = { harness: me, scope: pidScope(), folder: join(temporary, 'harness-run-x') };
    expect(held()).toEqual({ ...ownership, processes: [dead] });
    file.delete(dead);
    expect(held()).toEqual({ ...ownership, processes: [] });
    file.remove();
    expect(readdirSync(owners)).toEqual([]);
  });

  test("let the next start remove a dead owner's cgroups, and no others", needs(whyNoIoLimits()), () => {
    const { identity } = sleeper();
    const folders = [written({ processes: [identity] }), written({ harness: me })];
    const [left, used] = folders.map((folder) => new IoGroup(`${basename(folder)}-n1`)) as [IoGroup, IoGroup];
    closing.push(() => used.remove());
    writeFileSync(join(left.path, 'cgroup.procs'), String(identity.pid));
    reapDeadOwners(owners);
    expect([...left.created, ...used.created].filter((path) => existsSync(path))).toEqual(used.created);
  });

  test("let the next start kill a dead owner's processes, even stopped ones, and remove its folder", async () => {
    const one = sleeper();
    const other = sleeper();
    process.kill(other.identity.pid, 'SIGSTOP');
    const folder = written({ processes: [one.identity, other.identity] });
    expect(reapDeadOwners(owners)).toEqual({ processes: 2, folders: [folder] });
    expect(await Promise.all([one.ended, other.ended])).toEqual(['SIGKILL', 'SIGKILL']);
    expect([existsSync(folder), readdirSync(owners)]).toEqual([false, []]);
    expect(reapDeadOwners(owners)).toEqual({ processes: 0, folders: [] });
  });

  test.each([
    ['a live owner', { harness: me }],
    ['another machine', { scope: { ...pidScope(), machine: 'another' } }],
    ['another boot', { scope: { ...pidScope(), boot: 'another' } }],
    ['another pid namespace', { scope: { ...pidScope(), namespace: 'another' } }],
  ])('protect the processes and folder of %s', (_who, ownership) => {
    const { identity } = sleeper();
    const folder = written({ ...ownership, processes: [identity] });
    expect(reapDeadOwners(owners)).toEqual({ processes: 0, folders: [] });
    expect([isAlive(identity), existsSync(folder), readdirSync(owners).length]).toEqual([true, true, 1]);
  });

  test('never cause an unrelated process with the same PID to be killed', () => {
    const { identity } = sleeper();
    written({ processes: [{ ...identity, startedAt: '1' }] });
    expect(reapDeadOwners(owners).processes).toBe(0);
    expect(isAlive(identity)).toBe(true);
  });

  test('never cause a folder to be removed that harness did not create', () => {
    const elsewhere = mkdtempSync(join(tmpdir(), 'harness-run-'));
    const foreign = join(temporary, 'precious');
    mkdirSync(foreign);
    written({ folder: elsewhere });
    written({ folder: foreign });
    expect(reapDeadOwners(owners).folders).toEqual([]);
    expect([existsSync(elsewhere), existsSync(foreign)]).toEqual([true, true]);
    rmSync(elsewhere, { recursive: true });
  });

  test('are ignored if their folder is a symbolic link, which another user may have created', () => {
    const { identity } = sleeper();
    const folder = written({ processes: [identity] });
    const link = join(temporary, 'harness-owners-1');
    symlinkSync(owners, link);
    expect(reapDeadOwners(link)).toEqual({ processes: 0, folders: [] });
    expect([isAlive(identity), existsSync(folder)]).toEqual([true, true]);
  });

  test(
    'are ignored if their folder belongs to another user',
    needs(process.getuid?.() === 0 ? null : "Only root can change a folder's owner."),
    () => {
      const { identity } = sleeper();
      const folder = written({ processes: [identity] });
      chownSync(owners, 65_534, 65_534);
      expect(reapDeadOwners(owners)).toEqual({ processes: 0, folders: [] });
      expect([isAlive(identity), existsSync(folder)]).toEqual([true, true]);
    },
  );

  test('that cannot be read are left alone', () => {
    writeFileSync(join(owners, 'half.json'), '{"harness":');
    writeFileSync(join(owners, 'other.json'), '{"version":9}');
    expect(reapDeadOwners(owners)).toEqual({ processes: 0, folders: [] });
    expect(readdirSync(owners)).toHaveLength(2);
    expect(reapDeadOwners(join(temporary, 'missing'))).toEqual({ processes: 0, folders: [] });
  });
});
