/**
 * `npm run bench:checkers -- [CELL ...]`: runs the cells of cells.ts, each in its own process. `--here CELL` runs one
 * cell in this process. Results are in the repository's bench/README.md.
 */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { cells, type Cell } from './cells.ts';
import { measure } from './measure.ts';

const [, , ...named] = process.argv;

async function runHere(name: string | undefined): Promise<void> {
  const cell = cells.find((one) => one.name === name);
  if (cell === undefined) throw new Error(`Unknown cell ${name}. Known: ${cells.map((one) => one.name).join(', ')}`);
  const { operations, median, runs, cpu, history, peak, sentence } = await measure(cell);
  const seconds = (milliseconds: number): string => (milliseconds / 1e3).toFixed(3);
  const target = cell.target === undefined ? '' : `, target ${cell.target} s`;
  process.stdout.write(`${cell.name}: ${cell.summary}\n`);
  process.stdout.write(
    `  ${operations} operations, check ${seconds(median)} s (${runs.map(seconds).join(' ')}), CPU ${seconds(cpu)} s${target}\n`,
  );
  process.stdout.write(`  ${history} MiB with the history, peak ${peak} MiB\n`);
  if (sentence !== undefined) process.stdout.write(`  ${sentence}\n`);
}

/**
 * Runs a cell in its own process. This keeps another cell's garbage from slowing it down, and allows measuring its
 * total time.
 */
function runInProcess({ name, isLarge = false }: Cell): void {
  const start = performance.now();
  const heap = isLarge ? ['--max-old-space-size=12000'] : [];
  const { status } = spawnSync(process.execPath, [...heap, fileURLToPath(import.meta.url), '--here', name], {
    stdio: 'inherit',
  });
  const seconds = ((performance.now() - start) / 1e3).toFixed(1);
  process.stdout.write(`  ${seconds} s for the whole process, including generating the history and warming up\n`);
  if (status !== 0) process.exitCode = 1;
}

if (named[0] === '--here') await runHere(named[1]);
else for (const cell of cells.filter(({ name }) => named.length === 0 || named.includes(name))) runInProcess(cell);
