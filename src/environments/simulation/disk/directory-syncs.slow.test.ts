import { describe, expect, it } from 'vitest';
import { whyNoServers } from '../../supervisor/testing/facilities.ts';
import { needs } from '../../testing/needs.ts';
import { useProbedDisks } from './testing/probed-disk.ts';

describe('a power loss with the rules of POSIX', needs(whyNoServers), () => {
  const create = useProbedDisks();
  const saved = 'mkdir d,open 0 d/a,write 0 x 2,sync';

  function survivors(script: string, fileSystem?: 'posix') {
    const probed = create(1, fileSystem);
    expect(probed.run(script).filter((result) => result < 0)).toEqual([]);
    probed.losePower('all');
    const { d: _, ...files } = probed.files();
    return files;
  }

  it.each([
    ['a new file', 'open 1 d/b,write 1 y 1,fsync 1', { 'd/a': 'xx', 'd/b': 'y' }],
    ['a rename', 'rename d/a d/b,fsync 0', { 'd/b': 'xx' }],
    ['a removal', 'unlink d/a,opendir 1 .,fsync 1', {}],
  ])('undoes %s unless its directory was synced', (_, change, changed) => {
    expect(survivors(`${saved},${change}`, 'posix')).toEqual({ 'd/a': 'xx' });
    expect(survivors(`${saved},${change},opendir 2 d,fsync 2`, 'posix')).toEqual(changed);
    expect(survivors(`${saved},${change}`)).toEqual(changed);
  });

  it('keeps the synced size and data of a file, although an earlier name is lost', () => {
    const script = `${saved},open 1 d/b,ftruncate 0 1,pwrite 0 z 2 1,fsync 0`;
    expect(survivors(script, 'posix')).toEqual({ 'd/a': 'xzz' });
  });

  it('keeps a file in a directory that was renamed before its sync', () => {
    const script = 'mkdir e,opendir 1 e,open 0 e/a,write 0 x 1,fsync 0,rename e d,fsync 1,opendir 2 .,fsync 2';
    expect(survivors(script, 'posix')).toEqual({ 'd/a': 'x' });
  });
});
