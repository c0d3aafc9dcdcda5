import { constants } from 'node:os';
import { describe, expect, it } from 'vitest';
import type { DiskCall } from '../../../core/observed/disk-calls.ts';
import { whyNoServers } from '../../supervisor/testing/facilities.ts';
import { needs } from '../../testing/needs.ts';
import type { Intervention } from './call-watch.ts';
import { useProbedDisks } from './testing/probed-disk.ts';

const { EIO } = constants.errno;

describe('a watched disk', needs(whyNoServers), () => {
  const create = useProbedDisks();

  it('reports each call that changes it, and takes the same steps as an unwatched disk', () => {
    const script =
      'open 0 f7, write 0 a 5, pwrite 0 b 2 1, fsync 0, fallocate 0 9, ftruncate 0 3, mkdir d, mkdir d, rename f7 d/g, unlink none, unlink d/g, write 0 a 1, sync';
    const plain = create(1);
    const watched = create(1);
    const calls: DiskCall[] = [];
    watched.disk.watchCalls((call) => {
      calls.push(call);
      return null;
    });
    expect(watched.run(script)).toEqual(plain.run(script));
    expect([watched.timeline.now(), watched.timeline.hash()]).toEqual([plain.timeline.now(), plain.timeline.hash()]);
    expect(calls.map(({ site, target, size, start, end }) => [site.call, site.file, target, size, start, end])).toEqual(
      [
        ['create', 'f*', '', 0, 0, 0],
        ['write', 'f*', '', 0, 0, 5],
        ['write', 'f*', '', 5, 1, 3],
        ['sync', 'f*', '', 0, 0, 0],
        ['allocate', 'f*', '', 5, 0, 9],
        ['truncate', 'f*', '', 9, 0, 3],
        ['create', 'd', '', 0, 0, 0],
        ['rename', 'f*', 'd/g', 0, 0, 0],
        ['remove', 'd/g', '', 3, 0, 0],
        ['sync', '', '', 0, 0, 0],
      ],
    );
  });

  it('counts reserved space as part of a file until it is truncated, because a write there needs no space', () => {
    const probed = create(1);
    probed.run('open 0 f, reserve 0 9000');
    const sizes: number[] = [];
    probed.disk.watchCalls(({ site, size }) => {
      if (site.call === 'write') sizes.push(size);
      return null;
    });
    probed.run('write 0 a 5, ftruncate 0 2, write 0 a 5');
    expect(sizes).toEqual([9000, 2]);
  });

  function intervene(script: string, intervention: Intervention) {
    const probed = create(1);
    probed.run('open 0 f, write 0 a 2, fsync 0, open 1 e');
    const cancel = probed.disk.watchCalls(() => {
      cancel();
      return intervention;
    });
    return { results: probed.run(script), files: probed.files() };
  }

  it.each([
    'write 0 b 2',
    'aio_write 0 b 2 0',
    'fsync 0',
    'aio_sync 0',
    'fallocate 0 9',
    'ftruncate 0 1',
    'open 2 g',
    'mkdir g',
    'link f g',
    'rename f g',
    'unlink f',
  ])('fails %s without any effect', (script) => {
    expect(intervene(script, { kind: 'fail', error: 'EIO' })).toEqual({ results: [-EIO], files: { e: '', f: 'aa' } });
  });

  it('shortens one write', () => {
    expect(intervene('write 0 b 5, write 0 c 1', { kind: 'shorten', length: 3 })).toEqual({
      results: [3, 1],
      files: { e: '', f: 'aabbbc' },
    });
  });

  it.each([
    ['rename f g, rename e f', { e: '', g: 'aa' }],
    ['write 0 b 1, unlink e', { e: '', f: 'aab' }],
    ['aio_write 0 b 1 0, unlink e', { e: '', f: 'ba' }],
    ['fsync 0, unlink e', { e: '', f: 'aa' }],
  ])('halts after the first call of %s, before the program sees its result', (script, files) => {
    let halts = 0;
    expect(intervene(script, { kind: 'halt', onHalt: () => halts++ })).toEqual({ results: [], files });
    expect(halts).toBe(1);
  });
});
