/** How the flags of a command become a request for a run. */
import { randomInt } from 'node:crypto';
import { UsageError } from '../core/errors.ts';
import { durationLimits } from '../harness/plan/duration-limits.ts';
import type { PlanRequest } from '../harness/plan/expand.ts';
import { type Texts, numberOf, secondsOf, textOf } from './flags.ts';

/** Undefined without `--nodes`. */
function clusterFrom(flags: Texts): PlanRequest['cluster'] {
  const nodes = textOf(flags, 'nodes');
  const faults = textOf(flags, 'fault-script') ?? null;
  if (nodes !== undefined && textOf(flags, 'node-count') !== undefined)
    throw new UsageError('--nodes names every node. Leave --node-count out.');
  if (nodes !== undefined) return { nodes, faults };
  if (faults !== null)
    throw new UsageError(
      '--fault-script is for a cluster that runs already. Add its addresses: --nodes host:port,host:port.',
    );
  return undefined;
}

export function requestFrom(flags: Texts, systems: readonly string[]): PlanRequest {
  const system = textOf(flags, 'system');
  if (system === undefined)
    throw new UsageError(
      `Choose a system to test: --system ${systems.length === 1 ? systems[0] : systems.join(' | ')}.`,
    );
  const cluster = clusterFrom(flags);
  return {
    system,
    bug: textOf(flags, 'bug'),
    workload: textOf(flags, 'workload'),
    // `harness matrix` joins nemeses with a plus sign, so it is accepted here too.
    nemesis: textOf(flags, 'nemesis')?.replaceAll('+', ','),
    nodeCount: cluster?.nodes.split(',').length ?? numberOf(flags, 'node-count'),
    cluster,
    concurrency: textOf(flags, 'concurrency'),
    rate: numberOf(flags, 'rate'),
    timeLimit: durationOf(flags, 'time-limit'),
    nemesisInterval: durationOf(flags, 'nemesis-interval'),
    strikes: durationOf(flags, 'fault-bursts'),
    shifts: numberOf(flags, 'quorum-churn'),
    attemptTimeout: durationOf(flags, 'attempt-timeout'),
    operationTimeout: durationOf(flags, 'operation-timeout'),
    seed: numberOf(flags, 'seed') ?? randomInt(2 ** 32),
    weather: textOf(flags, 'network'),
    nodeLimits: limitsFrom(flags),
    liveness: flags['liveness'] === true,
    stopsEarly: flags['stop-early'] === true,
    promise: textOf(flags, 'claim'),
    set: (flags['set'] as readonly string[] | undefined) ?? [],
  };
}

const byteUnits: { readonly [unit: string]: number } = { '': 1, k: 2 ** 10, m: 2 ** 20, g: 2 ** 30 };
/** Node itself needs this much. */
const leastMemory = 64 * 2 ** 20;

/** The limits of a node that were given. Memory in bytes. */
export function limitsFrom(flags: Texts): { readonly memory?: number; readonly cpus?: number } {
  const memory = textOf(flags, 'node-memory');
  const cpus = numberOf(flags, 'node-cpus');
  if (cpus !== undefined && !(cpus >= 0.01 && cpus <= 1_000))
    throw new UsageError(`--node-cpus must be a number from 0.01 to 1000, for example 0.5; got ${cpus}.`);
  if (memory === undefined) return cpus === undefined ? {} : { cpus };
  const [, count = '', unit = ''] = /^(\d+)([kmg]?)$/i.exec(memory) ?? [];
  const bytes = Number(count) * (byteUnits[unit.toLowerCase()] ?? 0);
  if (!(bytes >= leastMemory))
    throw new UsageError(`--node-memory must be at least 64m, for example 256m or 2g; got "${memory}".`);
  return { memory: bytes, ...(cpus === undefined ? {} : { cpus }) };
}

/** The same, within the limits of a plan. */
function durationOf(flags: Texts, flag: keyof typeof durationLimits): number | undefined {
  const seconds = secondsOf(flags, flag);
  const [least, most] = durationLimits[flag];
  const given = textOf(flags, flag)?.trim();
  // The plan refuses plain numbers itself. It would show others in seconds, and not as they were typed.
  if (seconds === undefined || String(seconds) === given || (seconds >= least && seconds <= most)) return seconds;
  throw new UsageError(`--${flag} must be from ${least} to ${most} seconds, for example 30s; got "${given}".`);
}
