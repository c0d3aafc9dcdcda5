/**
 * `npm run bench:servers`: measures the CPU time of a simulated etcd run, and exits with 1 if it exceeds the target.
 * Needs user namespaces, and etcd on the PATH.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { simulated } from '../../src/campaigns/environments.ts';
import { planTest, savingSettings } from '../../src/campaigns/run-test.ts';
import { totalCpuSeconds } from '../../src/environments/supervisor/supervised-cpu.ts';
import { requireSupervisor } from '../../src/environments/supervisor/supervised-process.ts';
import { stores } from '../../systems/stores/index.ts';
import { measure } from '../figure.ts';
import { runTrial } from '../../src/campaigns/trial.ts';

const targetCpuSeconds = 8;
const seeds = [1, 2, 3];
const load = { nodeCount: 3, concurrency: '6', rate: 25, timeLimit: 12 };

/** Returns the CPU seconds of all processes, including startup, the checks, and saving the history and logs. */
async function measureSeed(seed: number, store: string): Promise<number> {
  const chosen = simulated();
  const request = { system: 'etcd', nemesis: ['partition', 'kill'], seed, ...load };
  const test = planTest({ request, chosen, catalogue: { ...catalogue, systems: stores } }, seed);
  const { signal } = new AbortController();
  const before = await totalCpuSeconds();
  const { count, cpuSeconds: own } = await measure('etcd', 'operations', async () => {
    const { report } = await runTrial({ ...savingSettings({ store }), test, environment: chosen.environment, signal });
    const { exitCode, headline, reasons } = report.outcome;
    if (exitCode !== 0) throw new Error([headline, ...reasons].join('\n'));
    return report.counts.ok;
  });
  const total = (await totalCpuSeconds()) - before;
  const parts = `harness ${own.toFixed(2)}; servers, clients and supervisors ${(total - own).toFixed(2)}`;
  process.stdout.write(`seed ${seed}: ${total.toFixed(2)} CPU seconds (${parts}), ${count} successful operations\n`);
  return total;
}

// Compile the supervisor first, so that compilation is not measured as part of a run.
requireSupervisor();
const folder = mkdtempSync(join(tmpdir(), 'harness-bench-'));
try {
  let sum = 0;
  for (const seed of seeds) sum += await measureSeed(seed, folder);
  const mean = sum / seeds.length;
  const isMet = mean <= targetCpuSeconds;
  const text = `${mean.toFixed(2)} CPU seconds per run of ${load.timeLimit} s (target ${targetCpuSeconds})`;
  process.stdout.write(`${'etcd'.padEnd(16)}${isMet ? 'met   ' : 'MISSED'}  ${text}\n`);
  if (!isMet) process.exitCode = 1;
} finally {
  rmSync(folder, { recursive: true, force: true });
}
