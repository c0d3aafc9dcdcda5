/**
 * `npm run bench:memory`: the most memory that a long run takes, and a long history when it is analysed. See README.md.
 *
 *     npm run bench:memory -- run 2000000 [NODES]
 *     npm run bench:memory -- history 20000000
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { writeAtomically } from '../src/harness/results/atomic-write.ts';
import { LongHistory } from './long-history.ts';

const checkout = fileURLToPath(new URL('../../', import.meta.url));

/** Prints what the process has used when it exits: kilobytes of memory, and microseconds of processor time. */
const meter = `process.on('exit', () => {
  const { maxRSS, userCPUTime, systemCPUTime } = process.resourceUsage();
  console.error('used', maxRSS, userCPUTime + systemCPUTime);
});`;

function harness(...words: readonly string[]): string {
  const flags = ['--import', `data:text/javascript,${encodeURIComponent(meter)}`, 'bin/harness'];
  const { stderr, stdout, status } = spawnSync(process.execPath, [...flags, ...words], {
    cwd: checkout,
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
  });
  const [, kilobytes, microseconds] = /^used (\d+) (\d+)$/m.exec(stderr) ?? [];
  if (status !== 0 || kilobytes === undefined) throw new Error(`harness ${words.join(' ')} failed: ${stdout}${stderr}`);
  return `${(Number(kilobytes) / 1e6).toFixed(2)} GB of memory, ${(Number(microseconds) / 1e6).toFixed(0)} s of processor time`;
}

const [what = 'run', count = '200000', nodes = '5'] = process.argv.slice(2);
const operations = Number(count);
const print = (line: string): boolean => process.stdout.write(`${line}\n`);
const store = mkdtempSync(join(tmpdir(), 'harness-memory-'));
try {
  const seconds = what === 'run' ? operations / 1000 : 20;
  const load = ['--rate', '1000', '--time-limit', String(seconds), '--seed', '1'];
  const run = harness('test', '--env', 'sim', '--system', 'quorum', '--node-count', nodes, ...load, '--store', store);
  const folder = realpathSync(join(store, 'latest'));
  if (what === 'run') print(`run of ${operations} operations: ${run}`);
  else writeAtomically(join(folder, 'history.jsonl'), new LongHistory().lines(operations));
  print(`analysis of ${operations} operations: ${harness('analyze', folder)}`);
} finally {
  rmSync(store, { recursive: true, force: true });
}
