import { expect, test } from 'vitest';
import { seeded } from '../../../core/random.ts';
import type { DiskWrite } from '../../../protocol/node-runtime.ts';
import { milliseconds } from '../../../core/time.ts';
import { frameRecord, readRecords } from '../../../protocol/record-log.ts';
import { SimulatedDisk } from './disk.ts';
import { Timeline } from './timeline.ts';

/** A disk with one durable record and a flush in progress, which the test can finish. */
function diskWith(seed: number, write: DiskWrite): { disk: SimulatedDisk; finish: () => void; answers: unknown[] } {
  const due: (() => void)[] = [];
  const disk = new SimulatedDisk(seeded(seed), (_delay, fire) => void due.push(fire));
  const answers: unknown[] = [];
  disk.flush({ kind: 'append', records: ['"old"'] }, () => {});
  due.shift()?.();
  disk.flush(write, (error) => answers.push(error));
  return { disk, finish: () => due.shift()?.(), answers };
}

const append: DiskWrite = { kind: 'append', records: ['"a"', '"b"', '"c"'] };

test('flushed records are read back in order, and the flush completes once', () => {
  const { disk, finish, answers } = diskWith(1, append);
  expect(answers).toEqual([]);
  finish();
  expect(answers).toEqual([null]);
  expect(disk.read().records).toEqual(['"old"', '"a"', '"b"', '"c"']);
});

test('a crash during an append keeps earlier records and an arbitrary prefix of the append', () => {
  const survivors = new Set<string>();
  for (let seed = 1; seed <= 100; seed++) {
    const { disk } = diskWith(seed, append);
    disk.crash();
    survivors.add(disk.read().records.join(' '));
  }
  expect([...survivors].toSorted()).toEqual(['"old"', '"old" "a"', '"old" "a" "b"', '"old" "a" "b" "c"']);
});

test('a full disk rejects every write until space is freed, and a crash leaves nothing of a rejected write', () => {
  for (let seed = 1; seed <= 50; seed++) {
    const { disk, finish } = diskWith(seed, append);
    finish();
    const answers: unknown[] = [];
    const triggered: number[] = [];
    const freeSpace = disk.fillUp(new Error('no space'), () => triggered.push(answers.length));
    for (const write of [append, { kind: 'replace', records: ['"x"'] } as const]) {
      disk.flush(write, (error) => answers.push(error?.message));
      if (seed % 2 === 0) disk.crash();
      finish();
      disk.crash();
    }
    disk.probe((error) => answers.push(error?.message));
    finish();
    expect([answers, triggered]).toEqual([
      ['no space', 'no space', 'no space'],
      [1, 2],
    ]);
    expect(disk.read().records).toEqual(['"old"', '"a"', '"b"', '"c"']);

    freeSpace();
    disk.flush({ kind: 'append', records: ['"d"'] }, (error) => answers.push(error));
    finish();
    expect(answers.at(-1)).toBe(null);
    expect(disk.read().records).toEqual(['"old"', '"a"', '"b"', '"c"', '"d"']);
  }
});

test('a torn tail is removed permanently: records that are appended afterwards are intact', () => {
  for (let seed = 1; seed <= 50; seed++) {
    const { disk, finish } = diskWith(seed, append);
    disk.crash();
    const kept = disk.read().records;
    finish();
    disk.flush({ kind: 'append', records: ['"next"'] }, () => {});
    finish();
    expect(disk.read().records.slice(0, kept.length)).toEqual(kept);
  }
});

test('a crash during a replacement leaves either the complete old log or the complete new log', () => {
  const survivors = new Set<string>();
  for (let seed = 1; seed <= 50; seed++) {
    const { disk } = diskWith(seed, { kind: 'replace', records: ['"x"', '"y"'] });
    disk.crash();
    survivors.add(disk.read().records.join(' '));
  }
  expect([...survivors].toSorted()).toEqual(['"old"', '"x" "y"']);
});

test('a record is framed with its length and checksum', () => {
  expect(frameRecord('"a"')).toMatch(/^3 \w+ "a"\n$/);
});

/** A disk with its own timeline. */
function createDisk(seed = 1): {
  disk: SimulatedDisk;
  timeline: Timeline;
  flush: (write?: DiskWrite) => (Error | null)[];
} {
  const timeline = new Timeline();
  const simulated = new SimulatedDisk(seeded(seed), (delay, fire) => void timeline.after(delay, fire));
  const flush = (write: DiskWrite = append): (Error | null)[] => {
    const answers: (Error | null)[] = [];
    simulated.flush(write, (error) => answers.push(error));
    while (timeline.advance());
    return answers;
  };
  return { disk: simulated, timeline, flush };
}

test('the longest active delay applies to writes and probes, and its end restores the normal speed', () => {
  const { disk: simulated, timeline, flush } = createDisk();
  const took = (act: () => void): number => {
    const start = timeline.now();
    act();
    while (timeline.advance());
    return (timeline.now() - start) / 1e6;
  };
  const first = simulated.slow(milliseconds(50));
  const second = simulated.slow(milliseconds(20));
  expect(took(() => flush())).toBe(50);
  first();
  expect(took(() => simulated.probe(() => {}))).toBe(20);
  second();
  expect(took(() => flush())).toBeLessThan(1);
});

test('failNext fails exactly one write, and a crash then keeps a prefix of it', () => {
  const survivors = new Set<string>();
  for (let seed = 1; seed <= 100; seed++) {
    const { disk: simulated, flush } = createDisk(seed);
    const error = new Error('EIO');
    let triggered = 0;
    simulated.failNext(error, () => triggered++);
    expect(flush()).toEqual([error]);
    expect(triggered).toBe(1);
    simulated.crash();
    survivors.add(simulated.read().records.join(' '));
    expect(flush()).toEqual([null]);
  }
  expect([...survivors].toSorted()).toEqual(['', '"a"', '"a" "b"', '"a" "b" "c"']);
});

test('a fault that is canceled before the next write has no effect', () => {
  const { disk: simulated, flush } = createDisk();
  simulated.failNext(new Error('EIO'), () => expect.unreachable())();
  simulated.interruptNext(() => expect.unreachable())();
  expect(flush()).toEqual([null]);
});

test('interruptNext fires in the middle of an append, and a crash then always leaves a torn record', () => {
  for (let seed = 1; seed <= 100; seed++) {
    const { disk: simulated, flush } = createDisk(seed);
    flush({ kind: 'append', records: ['"old"'] });
    let torn = false;
    simulated.interruptNext(() => {
      simulated.crash(true);
      torn = readRecords(simulated.contents()).torn;
    });
    flush({ kind: 'replace', records: ['"new"'] });
    expect(torn).toBe(false);
    flush();
    expect(torn, `seed ${seed}`).toBe(true);
  }
});

test('a second flush during a flush is a bug of the simulation', () => {
  expect(() => diskWith(1, append).disk.flush(append, () => {})).toThrow(
    'Invariant broken: a flush started during a flush of 3 records',
  );
});
