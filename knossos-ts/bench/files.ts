/**
 * `npm run bench:files -- [TABLE ...]`: times the command line from a file to its verdict, alternating with a program
 * that only calls `JSON.parse` on each line. Prints the median CPU times, the median ratio of the pairs, and the peak
 * memory of all runs. A wrong verdict aborts the benchmark. Results are in the repository's bench/README.md.
 */
import { spawnSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, rmSync, statSync, truncateSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { formatJsonLine, type DataTypeName, type FileAnalysis, type HistoryEvent } from '../src/index.ts';
import { anomalies, type Planted } from './anomalies.ts';
import { writeLargeFile } from './large-file.ts';
import { plantedAfter, transactions, type Shape } from './transactions.ts';

const program = fileURLToPath(new URL('../../../knossos-ts/bin/knossos-ts', import.meta.url));
const baseline = fileURLToPath(new URL('parse-lines.js', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'knossos-files-'));
const file = join(folder, 'history.jsonl');
const million = 1_000_000;

const meter = `process.on('exit', () => {
  const { maxRSS, userCPUTime, systemCPUTime } = process.resourceUsage();
  console.error('used', maxRSS, userCPUTime + systemCPUTime);
});`;

function measure(...args: readonly string[]): { seconds: number; mebibytes: number; stdout: string } {
  const flags = ['--import', `data:text/javascript,${encodeURIComponent(meter)}`];
  const { stdout, stderr } = spawnSync(process.execPath, [...flags, ...args], {
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
  });
  const [, kilobytes, microseconds] = /^used (\d+) (\d+)$/m.exec(stderr) ?? [];
  if (kilobytes === undefined) throw new Error(`${args.join(' ')} failed: ${stderr}`);
  return { seconds: Number(microseconds) / 1e6, mebibytes: Number(kilobytes) / 1024, stdout };
}

interface Row {
  readonly title: string;
  /** The data type to check, or `all` to pass `--models all`, which finds the isolation levels. */
  readonly model: DataTypeName | 'all';
  readonly runs: number;
  /** The file to check. Default: the JSON lines file. */
  readonly path?: string;
  readonly planted?: Planted;
}

function printRow({ title, model, runs, path = file, planted }: Row): void {
  const pairs = Array.from({ length: runs }, () => {
    const flag = model === 'all' ? '--models' : '--model';
    const ours = measure(program, 'check', path, flag, model, '--output', 'json', '--for', '600');
    const found = JSON.parse(ours.stdout) as FileAnalysis & { readonly holds?: readonly string[] };
    if (model !== 'all') mustBeRight(found, planted);
    else if (found.holds?.[0] !== 'linearizable') throw new Error('Expected a valid history.');
    return { ...ours, parse: measure(baseline, file).seconds };
  });
  const median = (of: (pair: (typeof pairs)[number]) => number): number =>
    pairs.map(of).toSorted((one, other) => one - other)[runs >> 1] ?? 0;
  const cells = [
    title,
    `${Math.round(statSync(path).size / 1e6)} MB`,
    `${median(({ seconds }) => seconds).toFixed(1)} s`,
    `${median(({ parse }) => parse).toFixed(1)} s`,
    median(({ seconds, parse }) => seconds / parse).toFixed(2),
    `${Math.round(Math.max(...pairs.map(({ mebibytes }) => mebibytes)))} MiB`,
  ];
  process.stdout.write(`| ${cells.join(' | ')} |\n`);
}

function mustBeRight({ verdict, parts }: FileAnalysis, planted: Planted | undefined): void {
  if (parts !== 1) throw new Error('The file did not fit into memory.');
  const found = verdict.valid === false ? verdict.counterexample : undefined;
  const isRight =
    planted === undefined
      ? verdict.valid === true
      : found?.anomaly?.name === planted.name &&
        found.verified &&
        (planted.cycle === 0 || found.forced.length === planted.cycle || found.operations.length === planted.cycle);
  if (!isRight) throw new Error(`Expected ${planted?.name ?? 'a valid history'}, got ${JSON.stringify(verdict)}`);
}

function writeEvents(events: Iterable<HistoryEvent>, flags: 'w' | 'a' = 'w'): void {
  const descriptor = openSync(file, flags);
  let page = '';
  for (const event of events) {
    page += `${formatJsonLine(event)}\n`;
    if (page.length < 2 ** 20) continue;
    writeSync(descriptor, page);
    page = '';
  }
  writeSync(descriptor, page);
  closeSync(descriptor);
}

function printSizes(shape: Shape): void {
  const [name, model] =
    shape.write === 'w' ? (['registers', 'key-value'] as const) : (['lists', 'list-append'] as const);
  for (const count of [million / 10, million]) {
    writeEvents(transactions(shape, count));
    printRow({ title: `${name}, ${count.toLocaleString('en')}`, model, runs: 5 });
  }
}

const defaultShape = { maxParts: 4, keysAtOnce: 10, writesPerKey: 32 };
const ellePaperShape = { maxParts: 5, keysAtOnce: 100, writesPerKey: 100 };

const tables: { readonly [name: string]: () => void } = {
  operations() {
    const model = 'cas-register';
    const edn = join(folder, 'history.edn');
    writeLargeFile(file, million, 10);
    printRow({ title: 'JSON lines, 1,000,000', model, runs: 9 });
    const converted = openSync(edn, 'w');
    spawnSync(process.execPath, [program, 'convert', file, '--to', 'edn'], { stdio: ['ignore', converted, 'inherit'] });
    closeSync(converted);
    printRow({ title: 'EDN, 1,000,000', model, runs: 5, path: edn });
    writeLargeFile(file, 10 * million, 10);
    printRow({ title: 'JSON lines, 10,000,000', model, runs: 3 });
  },
  transactions() {
    for (const write of ['append', 'w'] as const) {
      printSizes({ ...defaultShape, write });
      printRow({ title: 'the same, `--models all`', model: 'all', runs: 5 });
    }
  },
  anomalies() {
    writeEvents(transactions({ ...defaultShape, write: 'append' }, million));
    const { size } = statSync(file);
    for (const planted of anomalies) {
      truncateSync(file, size);
      writeEvents(plantedAfter(million, planted), 'a');
      printRow({ title: planted.name, model: 'list-append', runs: 1, planted });
    }
  },
  elle() {
    for (const write of ['append', 'w'] as const) printSizes({ ...ellePaperShape, write });
  },
};

try {
  for (const name of process.argv.length > 2 ? process.argv.slice(2) : Object.keys(tables)) {
    const print = tables[name];
    if (print === undefined) throw new Error(`Unknown table ${name}. Available: ${Object.keys(tables).join(', ')}.`);
    process.stdout.write(
      `\n| ${name} | file | check | \`JSON.parse\` | ratio | peak memory |\n| - | -: | -: | -: | -: | -: |\n`,
    );
    print();
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
