import { mkdtempSync, rmSync } from 'node:fs';
import { constants } from 'node:os';
import { describe, expect, it, onTestFinished } from 'vitest';
import { milliseconds } from '../../../core/time.ts';
import { whyNoServers } from '../../supervisor/testing/facilities.ts';
import { needs } from '../../testing/needs.ts';
import { type PowerLossStyle, describePowerLosses } from './power-loss.ts';
import { type ProbedDisk, useProbedDisks } from './testing/probed-disk.ts';
import { describeObservation } from '../../../core/observed/observation-text.ts';

const { ENOSPC, EIO } = constants.errno;

/** Long runs of a character are shown as `a*512`. */
function describeFiles(probed: ProbedDisk): string {
  const files = Object.entries(probed.files()).map(([path, text]) => `${path}=${text}`);
  return files.join(' ').replaceAll(/(.)\1{9,}/g, (run, letter: string) => `${letter}*${run.length}`);
}

describe('the disk of a server', needs(whyNoServers), () => {
  const create = useProbedDisks();

  it('reports a power loss under a running server as a bug of the simulation', () => {
    const probed = create(1);
    probed.runShell('echo a > file');
    expect(() => probed.disk.losePower('all')).toThrow(
      'Invariant broken: a power loss requires that n1 is down, but it is running',
    );
  });

  /** Returns all states in which power losses leave the folder. */
  function outcomes(script: string, seeds = 4, style: PowerLossStyle = 'random'): readonly string[] {
    const states = Array.from({ length: seeds }, (_, seed) => {
      const probed = create(seed);
      expect(probed.run(script).filter((result) => result >= 0)).toHaveLength(script.split(',').length);
      probed.losePower(style);
      return describeFiles(probed);
    });
    return [...new Set(states)].toSorted();
  }

  it.each([
    'open 0 f, write 0 a 2, fsync 0',
    'open 0 f, writev 0 a 2, fdatasync 0',
    'open 0 f, pwrite 0 a 2 0, sync',
    'open 0 f, pwritev 0 a 2 0, syncfs 0',
    'open 0 f s, write 0 a 2',
    'open 0 f d, write 0 a 2',
    'open 0 g, write 0 a 2, close 0, rename g f, opendir 1 f, fsync 1',
    'open 0 f, ftruncate 0 2, pwrite 0 a 1 1, mmap 0, store a, msync',
    'open 0 f, write 0 a 2, sleep 31',
    'open 0 f, pwritev2 0 a 2 d',
    'open 0 f, aio_write 0 a 2 d',
    'open 0 f d, aio_write 0 a 2',
    'open 0 f, aio_write 0 a 2, aio_sync 0',
    'open 0 f, ftruncate 0 2, mapped_write 0 a 2 0, fdatasync 0',
    'open 0 f, ftruncate 0 2, mapped_write 0 a 2 0, sleep 31',
    'open 1 f, open 0 g, ftruncate 0 2, mapped_write 0 a 2 0, rename g f, opendir 1 ., fsync 1',
  ])('keeps the data after: %s', (script) => {
    expect(outcomes(script)).toEqual(['f=aa']);
  });

  it.each([
    'write 0 a 2',
    'write 0 a 2, sync_file_range 0',
    'write 0 a 2, opendir 1 ., fsync 1',
    'write 0 a 2, sleep 25',
    'dup2 0 2, write 0 a 2',
    'pwritev2 0 a 2',
    'aio_write 0 a 2',
  ])('may lose the data after: %s', (script) => {
    expect(outcomes(`open 0 f, fsync 0, ${script}`, 12)).toEqual(['f=', 'f=aa']);
  });

  it('may lose data that was written with O_DIRECT or copied', () => {
    expect(outcomes('open 0 f x, fsync 0, write 0 a 512', 12)).toEqual(['f=', 'f=a*512']);
    expect(outcomes('open 0 f, open 1 g s, write 1 a 2, copy 0 1 9', 12)).toEqual(['f= g=aa', 'f=aa g=aa']);
  });

  it('keeps the old or the new contents of a file that is replaced by a rename', () => {
    const script = 'open 0 f s, write 0 a 2, open 1 g, write 1 b 2, rename g f';
    expect(outcomes(script, 30)).toEqual(['f=aa', 'f=aa g=', 'f=aa g=bb', 'f=bb']);
  });

  it('replaces a file atomically even if it is too large to be restored', () => {
    const script = 'open 0 f, write 0 a 9000000, write 0 a 9000000, open 1 g, write 1 b 2, sync, rename g f';
    expect(outcomes(script)).toEqual(['f=bb']);
  });

  it('may empty a file that is rewritten in place, until its close is committed', () => {
    const script = 'open 0 f s, write 0 a 2, close 0, open 0 f t, write 0 b 2, close 0';
    expect(outcomes(script, 30)).toEqual(['f=', 'f=aa', 'f=bb']);
    expect(outcomes(`${script}, sleep 6`)).toEqual(['f=bb']);
  });

  it('loses all unsynced changes, or only the data that no committed entry needs', () => {
    const script = 'open 0 f s, write 0 a 2, open 1 g, write 1 b 2, rename g f, open 2 h, write 2 c 2, rename h i';
    expect([outcomes(script, 4, 'all'), outcomes(script, 4, 'data')]).toEqual([['f=aa'], ['f=bb i=']]);
  });

  it('cuts appended data only at a block', () => {
    expect(outcomes('open 0 f a, write 0 a 9000', 12, 'tear')).toEqual(['f=a*4096', 'f=a*8192']);
    expect(outcomes('open 0 f s, write 0 a 4096, open 0 f a, write 0 b 4096', 8, 'tear')).toEqual(['f=a*4096']);
    expect(outcomes('open 0 f s, write 0 a 100, open 0 f a, write 0 b 5000', 8, 'tear')).toEqual(['f=a*100b*3996']);
  });

  it('tears preallocated space in any block, and overwritten data in any sector', () => {
    expect(outcomes('open 0 f, fallocate 0 12288, write 0 a 9000', 40, 'tear')).toEqual([
      'f=.*12288',
      'f=.*4096a*4096.*4096',
      'f=a*4096.*8192',
      'f=a*8192.*4096',
    ]);
    expect(outcomes('open 0 f, write 0 b 1536, fsync 0, pwrite 0 a 1100 0', 40, 'tear')).toEqual([
      'f=a*1024b*512',
      'f=a*512b*1024',
      'f=b*1536',
      'f=b*512a*512b*512',
    ]);
  });

  it('never keeps an append that follows a lost change of a name', () => {
    expect(outcomes('open 0 f, open 1 g, sync, unlink g, write 0 a 2', 30)).toEqual(['f=', 'f= g=', 'f=aa']);
  });

  /** Prints the name, the inode number, and the last digits of the seconds of the birth, mtime and ctime. */
  const stat = (names: string): string => `stat -c '%n %i %W %Y %Z' ${names} | sed 's/ 17356896/ /g'`;

  it('keeps inode numbers and times across a kill and a power loss', () => {
    const probed = create(1);
    const before = probed.runShell(`sleep 1; echo >a; sleep 1; echo >b; sleep 1; echo >>a; ${stat('a b')}; sync`);
    expect(before).toBe('a 2 01 03 03\nb 3 02 02 02\n');
    probed.kill();
    expect(probed.runShell(`: >c; ${stat('c b a')}; sync`)).toBe('c 4 03 03 03\nb 3 02 02 02\na 2 01 03 03\n');
    probed.losePower();
    expect(probed.runShell(stat('a b'))).toBe(before);
  });

  it.each([
    ['mv d/f d/g; mv d/g d/f', '00 01', '01 01'],
    ['ln d/f g', '00 01', '00 00'],
    ['mkdir d/e', '00 00', '01 01'],
    ['rm d/other', '00 00', '01 01'],
    ['chmod 600 d/f', '00 01', '00 00'],
    [': >d/f', '01 01', '00 00'],
    ['touch d/f', '01 01', '00 00'],
    ['touch -a d/f', '00 01', '00 00'],
    ['touch -c -d @1735689650 d/f', '50 01', '00 00'],
  ])('sets the mtime and ctime of a file and its directory as Linux does after: %s', (command, file, directory) => {
    const output = create(1).runShell(`mkdir d; : >d/f; : >d/other; sleep 1; ${command}; ${stat('d/f d')}`);
    expect(output.replaceAll(/^(\S+) \d+ 00/gm, '$1')).toBe(`d/f ${file}\nd ${directory}\n`);
  });

  it('undoes the times together with the changes that a power loss undoes', () => {
    const states = Array.from({ length: 12 }, (_, seed) => {
      const probed = create(seed);
      probed.run('sleep 1, open 0 f, write 0 a 1, sync, sleep 1, ftruncate 0 0, sleep 1, unlink f');
      probed.losePower();
      return probed.runShell(`${stat('.')}; test -e f && ${stat('f')} && cat f`).replaceAll('\n', ', ');
    });
    expect([...new Set(states)].toSorted()).toEqual([
      '. 2 00 01 01, f 3 01 01 01, a',
      '. 2 00 01 01, f 3 01 02 02, ',
      '. 2 00 03 03, ',
    ]);
  });

  it('loses nothing at a kill, but at a later power loss, and reports it', () => {
    const probed = create(1);
    probed.run('mkdir d, open 0 d/f, write 0 a 5000');
    probed.kill();
    probed.run('sleep 1');
    expect(probed.files()).toEqual({ d: '/', 'd/f': 'a'.repeat(5000) });
    expect(probed.losePower('tear')).toMatchObject({ metadataChanges: 0, tornWrites: 1, paths: ['d/f'] });
  });

  it('may lose the pages of a shared mapping that have changed since msync', () => {
    expect(outcomes('open 0 f, ftruncate 0 1, mmap 0, store a, msync, sleep 60, store b', 12)).toEqual(['f=a', 'f=b']);
    expect(outcomes('open 0 f, write 0 a 1, fsync 0, mmap 0, store b, write 0 c 1', 30)).toEqual([
      'f=a',
      'f=b',
      'f=bc',
    ]);
    expect(outcomes('open 0 f, ftruncate 0 8192, fsync 0, mapped_write 0 a 8192 0', 30)).toEqual([
      'f=.*8192',
      'f=a*4096.*4096',
      'f=a*8192',
    ]);
  });

  it('warns that it keeps the writes to a large mapped file', () => {
    const probed = create(1);
    probed.run('open 0 f, write 0 b 9000000, write 0 b 9000000, mmap 0, store a');
    probed.losePower();
    expect([probed.files()['f']?.slice(0, 2), probed.disk.finalObservations().map(describeObservation)]).toEqual([
      'ab',
      [
        'Power losses kept all writes to large memory-mapped files, such as f, because the simulation cannot track them.',
      ],
    ]);
  });

  it('may undo a new hole until the next sync', () => {
    expect(outcomes('open 0 f s, write 0 a 3, punch 0 1 1', 12)).toEqual(['f=a.a', 'f=aaa']);
    expect(outcomes('open 0 f s, write 0 a 3, punch 0 1 1, fsync 0')).toEqual(['f=a.a']);
  });

  it('fails writes and syncs while a fault lasts', () => {
    const probed = create(1);
    probed.run('open 0 f, open 1 g d');
    const heal = [probed.disk.fail('write', () => {}), probed.disk.fail('sync', () => {})];
    expect(probed.run('write 0 a 1, fallocate 0 9, fsync 0')).toEqual([-ENOSPC, -ENOSPC, -EIO]);
    expect(probed.run('aio_write 0 a 1, aio_sync 0')).toEqual([-ENOSPC, -EIO]);
    heal[0]?.();
    expect(probed.run('write 0 b 1, write 1 b 1')).toEqual([1, -EIO]);
    heal[1]?.();
    expect([probed.run('fsync 0'), probed.files()]).toEqual([[0], { f: 'b', g: 'b' }]);
  });

  it.each([
    ['d', 'write 0 b 3', 'f=aacbb'],
    ['s', 'writev 0 b 3', 'f=aacbb'],
    ['d', 'pwrite 0 b 3 0', 'f=bbc'],
    ['da', 'write 0 b 3', 'f=aabbbc'],
  ])('keeps the position of a file opened with %s if the sync of %s fails', (flags, write, files) => {
    const probed = create(1);
    probed.run(`open 0 f ${flags}, write 0 a 2`);
    const heal = probed.disk.fail('sync', () => {});
    expect(probed.run(write)).toEqual([-EIO]);
    heal();
    expect([probed.run('write 0 c 1'), describeFiles(probed)]).toEqual([[1], files]);
  });

  it.each([
    ['fallocate 0 8192', 'write 0 a 8192, aio_write 0 a 10, fallocate 0 8192', 'pwrite 0 a 2 8191'],
    ['posix_fallocate 0 8192', 'pwrite 0 a 10 4096', 'fallocate 0 8193'],
    ['reserve 0 8192', 'write 0 a 8000, write 0 a 192', 'write 0 a 1'],
    ['zero 0 8192', 'pwrite 0 a 10 4096', 'zero 0 8193'],
    ['fallocate 0 16384, ftruncate 0 8192', 'pwrite 0 a 10 4096', 'pwrite 0 a 10 8192'],
    ['fallocate 0 8192, ftruncate 0 999999', 'pwrite 0 a 10 4096', 'pwrite 0 a 10 900000'],
    ['write 0 a 8192', 'pwrite 0 b 8192 0, fallocate 0 8192', 'write 0 a 1'],
    ['write 0 a 10, ftruncate 0 999999', 'write 0 a 10, write 0 a 10', 'pwrite 0 a 10 900000'],
    ['write 0 a 999999', 'punch 0 0 900000', 'aio_write 0 a 10'],
  ])('after %s, a full disk accepts %s, but not %s', (before, accepted, refused) => {
    const probed = create(1);
    probed.run(`open 0 f, ${before}`);
    let failures = 0;
    probed.disk.fail('write', () => failures++);
    expect([probed.run(accepted).filter((result) => result < 0), failures]).toEqual([[], 0]);
    expect([probed.run(refused), failures]).toEqual([[-ENOSPC], 1]);
  });

  it('stays full, and keeps preallocated space, after a power loss', () => {
    const probed = create(1);
    probed.run('open 0 f, reserve 0 8192, fsync 0');
    probed.disk.fail('write', () => {});
    probed.losePower('all');
    expect(probed.run('open 0 f, write 0 a 8192, write 0 a 1')).toEqual([0, 8192, -ENOSPC]);
  });

  /** Fails a sync of descriptor 0 between two scripts, and returns the files once the page cache is gone. */
  function failSync(
    before: string,
    after: string,
    drop = (probed: ProbedDisk): unknown => probed.run('sleep 0'),
  ): string {
    const probed = create(1);
    probed.run(`open 0 f, open 1 f, write 0 a 5000, fsync 0, ${before}`);
    const heal = probed.disk.fail('sync', () => {});
    const cached = probed.files();
    expect([probed.run('fsync 0'), probed.files()]).toEqual([[-EIO], cached]);
    heal();
    expect(probed.run(`${after}, fsync 0`).filter((result) => result < 0)).toEqual([]);
    probed.kill();
    drop(probed);
    return describeFiles(probed);
  }

  it.each([
    ['write 0 b 5000', 'sleep 60', 'f=a*5000.*5000'],
    ['pwrite 0 b 10 0, pwrite 0 c 20 0', 'rename f g', 'g=a*5000'],
    ['write 0 b 5000', 'write 0 c 10', 'f=a*5000.*3192b*1808c*10'],
    ['write 0 b 5000', 'ftruncate 0 6000', 'f=a*5000b*1000'],
    ['write 0 b 5000', 'unlink f, open 2 f, write 2 c 9000', 'f=c*9000'],
    ['write 0 b 5000', 'fsync 1', 'f=a*5000b*5000'],
    ['write 0 b 5000, sleep 31', 'sleep 0', 'f=a*5000b*5000'],
    ['mmap 0, store b', 'store b', 'f=ba*4999'],
  ])('after %s, a failed sync, %s and a restart has %s', (before, after, files) => {
    expect(failSync(before, after)).toBe(files);
  });

  it.each([
    ['open 0 f x, pwrite 0 b 4096 0', 'f=b*4096a*904'],
    ['open 0 f x, aio_write 0 b 4096', 'f=b*4096a*904'],
    ['set_flags 0 x, pwrite 0 b 4096 0, pwrite 0 c 4096 4096', 'f=b*4096c*4096'],
    ['open 2 f x, dup 0 2, close 2, pwrite 0 b 4096 0', 'f=b*4096a*904'],
    ['dup 2 0, set_flags 2 x, pwrite 0 b 4096 0', 'f=b*4096a*904'],
    ['open 0 f x, set_flags 0 a, clear_flags 0 a, pwrite 0 b 4096 0', 'f=b*4096a*904'],
    ['open 2 f x, pwrite 0 c 10 0, pwrite 2 b 512 512', 'f=c*10a*502b*512a*3976'],
    ['open 2 f x, pwrite 0 b 4096 0', 'f=a*5000'],
    ['open 0 f x, clear_flags 0 x, pwrite 0 b 4096 0', 'f=a*5000'],
    ['open 0 f x, pwrite 0 b 4096 0, clear_flags 0 x, pwrite 0 c 10 4096', 'f=b*4096a*904'],
  ])('drops only buffered writes at a failed sync, so after %s it has %s', (before, files) => {
    expect(failSync(before, 'sleep 0')).toBe(files);
  });

  it.each(['', ', clear_flags 0 x, write 0 c 10'])('keeps a direct write unsynced after a failed sync%s', (more) => {
    const probed = create(1);
    probed.run(`open 0 f x, write 0 a 4096, fsync 0, pwrite 0 b 4096 0${more}`);
    probed.disk.fail('sync', () => {});
    expect(probed.run('fsync 0')).toEqual([-EIO]);
    probed.losePower('all');
    expect(describeFiles(probed)).toBe(more === '' ? 'f=a*4096' : 'f=a*4096.*10');
  });

  it('reports the blocks that a failed sync has lost at a power loss', () => {
    const files = failSync('write 0 b 5000', 'sleep 0', (probed) =>
      expect(describePowerLosses([probed.losePower('all')])).toBe(
        'n1 lost 2 blocks of f that a failed sync had not written',
      ),
    );
    expect(files).toBe('f=a*5000.*5000');
  });

  it('finishes a sync quickly if it has nothing to write', () => {
    const probed = create(1);
    probed.run('open 0 f, fsync 0');
    const start = probed.timeline.now();
    probed.run(Array(20).fill('fsync 0').join(', '));
    expect(probed.timeline.now() - start).toBeLessThan(milliseconds(10));
  });

  it('warns of files outside the folder, and stops a server that writes a file of the machine', () => {
    const own = mkdtempSync('/tmp/outside-');
    const shared = mkdtempSync('/var/tmp/outside-');
    onTestFinished(() => [own, shared].forEach((folder) => rmSync(folder, { recursive: true })));
    const probed = create(1);
    probed.run(`open 0 f, write 0 a 1, fsync 0, open 1 /dev/null, write 1 a 1, open 2 ${own}/f, write 2 a 1`);
    expect(probed.disk.finalObservations()).toEqual([]);
    probed.run('fsync 2');
    expect(probed.disk.finalObservations().map(describeObservation)).toEqual([
      expect.stringContaining(`n1 synced "${own}/f"`),
    ]);
    probed.run(`open 3 ${shared}/f, write 3 a 1`);
    expect(probed.end).toMatchObject({ kind: 'unsupported', reason: expect.stringContaining(`${shared}/f`) as string });
  });

  it('delays syncs while it is slow', () => {
    const probed = create(1);
    probed.disk.slowDown(milliseconds(100));
    probed.run('open 0 f, fsync 0, fsync 0');
    expect(Math.floor(probed.timeline.now() / milliseconds(10))).toBe(20);
  });

  it('shows inode numbers, times, free space and directories that do not depend on the machine', () => {
    const script = `: >b; stat -c %i b; rm b; sleep 60; echo >c; mkdir a; stat -c '%n %i %Y %s %b' c a .; ls -f; stat -f -c %a .
      cd a; long=$(printf %0200d 0); for i in $(seq 1000 1400); do : >$long$i; done; ls -f | sort -c && ls | wc -l; cd ..; rm -r a; ls`;
    expect(create(1).runShell(script).split('\n')).toEqual([
      '2',
      'c 3 1735689660 1 8',
      'a 4 1735689660 4096 8',
      '. 5 1735689660 4096 8',
      '.',
      '..',
      'a',
      'c',
      '16777216',
      '401',
      'c',
      '',
    ]);
  });

  it('includes the written bytes in the hash of the run', () => {
    const [first, again, other] = ['a', 'a', 'b'].map((letter) => {
      const probed = create(1);
      probed.run(`open 0 f, write 0 ${letter} 9`);
      return probed.timeline.hash();
    });
    expect([again === first, other === first]).toEqual([true, false]);
  });
});
