/**
 * `npm run bench:memory`: measures the peak resident memory of a long run and of analyzing a long history. `run`
 * simulates the quorum system and analyzes the stored run. `history` analyzes a generated history instead, because
 * simulating 20 million operations takes 40 minutes.
 *
 *     npm run bench:memory -- run 2000000 [NODES]
 *     npm run bench:memory -- history 20000000
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { writeAtomically } from '../src/run/results/atomic-write.ts';
import { LongHistory } from './long-history.ts';

const checkout = fileURLToPath(new URL('../../', import.meta.url));

/**
 * A preload script that runs when the process exits. It prints the peak memory in kilobytes and the CPU time in
 * microseconds.
 */
const meter = `process.on('exit', () => {
  const { maxRSS, userCPUTime, systemCPUTime } = process.resourceUsage();
  console.error('used', maxRSS, userCPUTime + systemCPUTime);
});`;

function harness(...args: readonly string[]): string {
  const flags = ['--import', `data:text/javascript,${encodeURIComponent(meter)}`, 'bin/harness'];
  const { stderr, stdout, status } = spawnSync(process.execPath, [...flags, ...args], {
    cwd: checkout,
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
  });
  const [, kilobytes, microseconds] = /^used (\d+) (\d+)$/m.exec(stderr) ?? [];
  if (status !== 0 || kilobytes === undefined) throw new Error(`harness ${args.join(' ')} failed: ${stdout}${stderr}`);
  return `${(Number(kilobytes) / 1e6).toFixed(2)} GB of memory, ${(Number(microseconds) / 1e6).toFixed(0)} s of CPU time`;
}

const [mode = 'run', count = '200000', nodes = '5'] = process.argv.slice(2);
const operations = Number(count);
const print = (line: string): boolean => process.stdout.write(`${line}\n`);
const resultsFolder = mkdtempSync(join(tmpdir(), 'harness-memory-'));
try {
  const seconds = mode === 'run' ? operations / 1000 : 20;
  const load = ['--rate', '1000', '--time-limit', String(seconds), '--seed', '1'];
  const run = harness(
    'test',
    '--env',
    'sim',
    '--system',
    'quorum',
    '--node-count',
    nodes,
    ...load,
    '--store',
    resultsFolder,
  );
  const folder = realpathSync(join(resultsFolder, 'latest'));
  if (mode === 'run') print(`run of ${operations} operations: ${run}`);
  else writeAtomically(join(folder, 'history.jsonl'), new LongHistory().lines(operations));
  print(`analysis of ${operations} operations: ${harness('check', folder)}`);
} finally {
  rmSync(resultsFolder, { recursive: true, force: true });
}
