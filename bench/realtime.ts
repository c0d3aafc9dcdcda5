/**
 * Measures how much faster than real time a simulated run is on one core, including its checks: 60 virtual seconds, 5
 * nodes, 10 clients, 50 operations per second, heartbeats every 100 ms, partitions and kills.
 */
import { simulation } from '../src/environments/simulation/simulation.ts';
import { expand } from '../src/run/plan/expand.ts';
import { defaultCheckLimits } from '../src/run/judge/models/model-reports.ts';
import { nemeses } from '../nemeses/index.ts';
import { systems } from '../systems/index.ts';
import { workloads } from '../workloads/index.ts';
import { type Figure, measure } from './figure.ts';
import { runTrial } from '../src/campaigns/trial.ts';

const virtualSeconds = 60;
const seeds = 5;

export async function realtimeFigure(): Promise<Figure> {
  const environment = simulation();
  const choice = { ...environment, reason: '' };
  const signal = new AbortController().signal;
  const limits = { ...defaultCheckLimits, workers: 0 };
  const runSeed = async (seed: number): Promise<void> => {
    const load = { nodeCount: 5, concurrency: '10', rate: 50, timeLimit: virtualSeconds, set: { heartbeat: 100 } };
    const request = { system: 'raft', nemesis: ['partition', 'kill'], seed, ...load };
    const test = expand(request, choice, { systems, workloads, nemeses });
    const settings = { test, environment, limits, signal };
    const { report } = await runTrial(settings);
    if (report.outcome.exitCode !== 0) throw new Error(`Seed ${seed}: ${report.outcome.headline}`);
  };
  await runSeed(1000);
  return measure('realtime', 'virtual seconds', async () => {
    for (let seed = 1; seed <= seeds; seed++) await runSeed(seed);
    return seeds * virtualSeconds;
  });
}
