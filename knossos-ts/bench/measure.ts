/** Measures one cell in this process: the median of several warm runs, and the peak memory. */
import { check, type HistoryEvent } from '../src/index.ts';
import type { Cell } from './cells.ts';

export interface Measurement {
  readonly operations: number;
  /** Wall-clock times in milliseconds: the median, and all runs. */
  readonly median: number;
  readonly runs: readonly number[];
  /**
   * Median CPU time in milliseconds, over all threads. If events are streamed, the time to generate them is subtracted
   * here and from the wall-clock times.
   */
  readonly cpu: number;
  /** Memory in MiB: with the history alone, and at the peak of the check. */
  readonly history: number;
  readonly peak: number;
  readonly sentence: string | undefined;
}

/** On a busy machine, ten million operations may take longer than the default budget of one minute. */
const timeoutMs = 600_000;

interface Run {
  readonly clock: number;
  readonly cpu: number;
}

async function timed(work: () => unknown): Promise<Run> {
  const start = performance.now();
  const cpu = process.cpuUsage();
  await work();
  const used = process.cpuUsage(cpu);
  return { clock: performance.now() - start, cpu: (used.user + used.system) / 1e3 };
}

export async function measure(cell: Cell): Promise<Measurement> {
  const [warmUps, repetitions] = cell.isLarge === true ? [1, 3] : [2, 5];
  const made = cell.make();
  const kept = Array.isArray(made) ? (made as HistoryEvent[]) : undefined;
  let operations = 0;
  for (const { type } of kept ?? made) operations += Number(type === 'invoke');
  const history = mebibytes(process.memoryUsage().rss);
  const runs: Run[] = [];
  let sentence: string | undefined;
  for (let run = -warmUps; run < repetitions; run++) {
    let making: Run = { clock: 0, cpu: 0 };
    if (kept === undefined) {
      making = await timed(() => {
        for (const _ of cell.make());
      });
    }
    const all = await timed(async () => {
      // Without worker threads, to measure a single core.
      const options = { model: 'cas-register', workers: 0, budget: { milliseconds: timeoutMs } } as const;
      const { verdict } = await check(kept ?? cell.make(), options);
      if (verdict.valid !== cell.valid)
        throw new Error(`${cell.name}: expected the verdict ${cell.valid}, got ${verdict.valid}`);
      if (!verdict.valid) sentence = verdict.counterexample.sentence;
    });
    if (run >= 0) runs.push({ clock: all.clock - making.clock, cpu: all.cpu - making.cpu });
  }
  const sorted = runs.toSorted((one, other) => one.cpu - other.cpu);
  return {
    operations,
    median: runs.map(({ clock }) => clock).toSorted((one, other) => one - other)[Math.floor(runs.length / 2)] ?? 0,
    runs: runs.map(({ clock }) => clock),
    cpu: sorted[Math.floor(sorted.length / 2)]?.cpu ?? 0,
    history,
    peak: mebibytes(process.resourceUsage().maxRSS * 1024),
    sentence,
  };
}

const mebibytes = (bytes: number): number => Math.round(bytes / 2 ** 20);
