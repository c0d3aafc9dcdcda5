/**
 * `node dist/knossos-ts/fuzz/main.js --count 1000000 --engine chain-zone:unique --seed 1`: runs this many small
 * histories through an engine and through brute force, and compares the results. Without `--engine` it tests all
 * engines. At the first difference it prints the seed that reproduces it and exits with 1.
 */
import { seeded } from '../src/testing/seeded.ts';
import { targets } from './targets.ts';
import { parseRequest } from './request.ts';

const request = parseRequest(process.argv.slice(2), Object.keys(targets), Date.now());
if ('text' in request) {
  (request.exitCode === 0 ? process.stdout : process.stderr).write(`${request.text}\n`);
  process.exit(request.exitCode);
}
const { names, count, first } = request;

for (const name of names) {
  const target = targets[name];
  const outcomes = new Map<string, number>();
  const start = performance.now();
  for (let seed = first; seed < first + count; seed++) {
    try {
      for (const outcome of [target?.(seeded(seed)) ?? ''].flat()) {
        outcomes.set(outcome, (outcomes.get(outcome) ?? 0) + 1);
      }
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error);
      process.stderr.write(`${name}, --seed ${seed} --count 1: ${message}\n`);
      process.exit(1);
    }
  }
  const seconds = ((performance.now() - start) / 1e3).toFixed(0);
  const counts = [...outcomes].map(([outcome, times]) => `${outcome} ${times}`).toSorted();
  process.stdout.write(
    `${name}: ${count} histories from seed ${first} in ${seconds} s, no mismatches: ${counts.join(', ')}\n`,
  );
}
