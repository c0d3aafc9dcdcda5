/**
 * Generates a grid of register histories for comparing versions or checkers. Each is a file of JSON lines, so that all
 * read the same bytes. `node dist/knossos-ts/bench/grid.js make FOLDER [PREFIX]` writes all histories, or those whose
 * names start with PREFIX, and lists them in FOLDER/cells.tsv. `grid.js measure FILE` times the check of one history,
 * including pairing the events and explaining a violation.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { check, checkSync, formatJsonLine, parseJsonLines, type HistoryEvent } from '../src/index.ts';
import { operationsOf } from '../src/check/key-history.ts';
import { Router } from '../src/check/router.ts';
import { searchFor } from '../src/search/search.ts';
import { busyHistory, withStaleRead } from './histories.ts';

interface GridCell {
  readonly name: string;
  readonly operations: number;
  readonly clients: number;
  readonly keys: number;
  readonly info: number;
  readonly isValid: boolean;
  /** Number of different values. Default: each write writes a unique value. */
  readonly values?: number;
}

function* cells(): Generator<GridCell> {
  for (const values of [undefined, 5])
    for (const isValid of [true, false])
      for (const info of [0, 0.05])
        for (const keys of [1, 100])
          for (const clients of [5, 30, 100])
            for (const operations of [1_000, 10_000, 100_000]) {
              const what = [
                values === undefined ? 'unique' : 'few',
                isValid ? 'valid' : 'invalid',
                `info${info * 100}`,
              ];
              const name = [...what, `keys${keys}`, `clients${clients}`, `ops${operations}`].join('-');
              yield { name, operations, clients, keys, info, isValid, ...(values === undefined ? {} : { values }) };
            }
}

/** 20% cas, 30% writes and 50% reads, as in the other benchmarks. */
function generateHistory({ operations, clients, keys, info, isValid, values }: GridCell): HistoryEvent[] {
  const shape = { operations, clients, keys, info, cas: 0.2, writes: 0.3, seed: 1 };
  if (values === undefined) return isValid ? busyHistory(shape) : withStaleRead(busyHistory(shape));
  const events = busyHistory({ ...shape, values });
  return isValid ? events : withWrongRead(events, values);
}

/**
 * Changes the result of the last read to make the history illegal. With few distinct values, every value may be a legal
 * result, because some client is always about to write it. The read then returns a value that was never written, and
 * cells.tsv notes this.
 */
function withWrongRead(events: readonly HistoryEvent[], values: number): HistoryEvent[] {
  const last = events.findLastIndex(({ type, f, value }) => type === 'ok' && f === 'read' && value !== null);
  const seeing = (value: number): HistoryEvent[] => events.with(last, { ...(events[last] as HistoryEvent), value });
  for (let value = 0; value < values; value++) {
    const changed = seeing(value);
    const { verdict } = checkSync(changed, { model: 'cas-register', budget: { milliseconds: 300 } });
    if (verdict.valid === false) return changed;
  }
  return seeing(values);
}

/** Writes the histories of the cells whose names start with `prefix`. */
function make(folder: string, prefix: string): void {
  mkdirSync(folder, { recursive: true });
  const lines: string[] = [];
  for (const cell of cells()) {
    if (!cell.name.startsWith(prefix)) continue;
    const events = generateHistory(cell);
    writeFileSync(join(folder, `${cell.name}.jsonl`), events.map((event) => `${formatJsonLine(event)}\n`).join(''));
    const isUnwritten =
      cell.values !== undefined && events.some(({ type, value }) => type === 'ok' && value === cell.values);
    lines.push([cell.name, cell.isValid, isUnwritten ? 'reads a value that was never written' : ''].join('\t'));
  }
  writeFileSync(join(folder, `cells${prefix === '' ? '' : `-${prefix}`}.tsv`), `${lines.join('\n')}\n`);
}

/** Durations in seconds. */
interface Run {
  readonly cpu: number;
  readonly clock: number;
  /** CPU time of all repetitions. */
  readonly total: number;
}

/** The time allowed for the JIT compiler to warm up. */
const warmUpSeconds = 2;
const slowSeconds = 10;
/** The minimum duration of a measurement. Faster work is repeated for this long, and the mean time is reported. */
const minSeconds = 0.05;

/** The verdict, and the engines that reached it. */
type Result = readonly [valid: string, engines: string];

/** Warms up, then returns the medians of 5 runs, or of fewer if a run takes long. */
async function measureMedian(
  work: () => Result | Promise<Result>,
): Promise<Pick<Run, 'cpu' | 'clock'> & { readonly result: Result }> {
  let result: Result = ['', ''];
  const timed = async (): Promise<Run> => {
    const start = performance.now();
    const cpu = process.cpuUsage();
    for (let times = 1; ; times++) {
      result = await work();
      const used = process.cpuUsage(cpu);
      const seconds = (used.user + used.system) / 1e6;
      if (seconds >= minSeconds)
        return { cpu: seconds / times, clock: (performance.now() - start) / 1e3 / times, total: seconds };
    }
  };
  let last = await timed();
  for (let spent = last.total; spent < warmUpSeconds; spent += last.total) last = await timed();
  const runs: Run[] = last.clock > slowSeconds ? [last] : [];
  while (runs.length < (last.clock > slowSeconds ? 1 : last.clock > 1 ? 3 : 5)) runs.push(await timed());
  const median = (what: 'cpu' | 'clock'): number =>
    runs.map((run) => run[what]).toSorted((one, other) => one - other)[runs.length >>> 1] ?? 0;
  return { cpu: median('cpu'), clock: median('clock'), result };
}

/**
 * Computes only the verdict. Violations are not explained, except by the chain-zone engine, which always explains them.
 */
function decide(events: readonly HistoryEvent[]): Result {
  const timing = { ties: 'concurrent' } as const;
  const router = new Router(events, { model: 'cas-register', initial: null, wantsWitness: false, timing });
  for (const _ of router.reading.pieces());
  for (const _ of router.judge(() => false));
  let isValid = router.decisions.every((decision) => decision?.verdict.valid !== false);
  for (const [number, key] of router.keys.entries()) {
    if (router.decisions[number] !== undefined) continue;
    if (searchFor(router.dataType, operationsOf(key)).advance(Infinity)?.legal === false) isValid = false;
  }
  return [String(isValid), ''];
}

/**
 * Prints the verdict, the CPU and wall-clock time in seconds, the memory in MiB, the engines, and the CPU time without
 * explaining a violation. Each time is the median of 5 warm runs. Only 3 runs are used if a run takes over a second,
 * and only 1 if it takes over ten seconds.
 */
async function measure(path: string): Promise<void> {
  const { events } = parseJsonLines(readFileSync(path, 'utf8'));
  const { cpu, clock, result } = await measureMedian(async () => {
    const { verdict, keys } = await check(events, { model: 'cas-register', workers: 0 });
    return [String(verdict.valid), [...new Set(keys.map(({ engine }) => engine))].join('+')];
  });
  const memory = Math.round(process.resourceUsage().maxRSS / 1024);
  const verdictOnly = result[0] === 'false' ? (await measureMedian(() => decide(events))).cpu : cpu;
  const [valid, engines] = result;
  process.stdout.write(
    `${[valid, cpu.toFixed(5), clock.toFixed(5), memory, engines, verdictOnly.toFixed(5)].join('\t')}\n`,
  );
}

const [, , command, path, prefix = ''] = process.argv;
if (command === 'make' && path !== undefined) make(path, prefix);
else if (command === 'measure' && path !== undefined) await measure(path);
else process.stderr.write('Usage: grid.js make FOLDER [PREFIX], or grid.js measure FILE\n');
