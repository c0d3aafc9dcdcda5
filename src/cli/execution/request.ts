/** Builds the request for a run from the flags of a command. */
import { randomInt } from 'node:crypto';
import { UsageError } from '../../core/errors.ts';
import { unknownName } from '../../core/suggest.ts';
import { durationLimits } from '../../run/plan/plan.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { topologyNames } from '../../protocol/maelstrom/topologies.ts';
import { type FlagValues, readNumber, readSeconds, readString } from '../flag-values.ts';
import { readFaultPattern } from './fault-pattern-flag.ts';
import { readNetwork } from './latency.ts';
import { splitSettings } from '../../core/settings.ts';
import { splitNetwork } from '../../run/plan/network.ts';

/** Returns undefined if `--nodes` was not given. */
function readCluster(flags: FlagValues): PlanRequest['cluster'] {
  const nodes = readString(flags, 'nodes');
  const faults = readString(flags, 'fault-script') ?? null;
  if (nodes !== undefined && readString(flags, 'node-count') !== undefined)
    throw new UsageError('--nodes already determines the number of nodes. Remove --node-count.');
  if (nodes !== undefined) return { nodes, faults };
  if (faults !== null)
    throw new UsageError('--fault-script needs a running cluster. Add its addresses: --nodes host:port,host:port.');
  return undefined;
}

export function readRequest(flags: FlagValues, systems: readonly string[]): PlanRequest {
  const system = readString(flags, 'system');
  if (system === undefined)
    throw new UsageError(
      `Choose a system to test: --system ${systems.length === 1 ? systems[0] : systems.join(' | ')}. For a node program, use --bin FILE.`,
    );
  const cluster = readCluster(flags);
  const nodeNames = readProgramFlag(flags, 'node-names')?.split(',');
  if (nodeNames !== undefined && flags['node-count'] !== undefined)
    throw new UsageError('--node-names already determines the number of nodes. Remove --node-count.');
  const topology = readTopology(flags);
  const network = readNetwork(flags);
  const pattern = readFaultPattern(flags);
  return {
    system,
    bug: readString(flags, 'bug'),
    workload: readString(flags, 'workload'),
    // `harness matrix` joins nemeses with a plus sign, so it is accepted here too.
    nemesis: readString(flags, 'nemesis')
      ?.split(/[,+]/)
      .map((name) => name.trim()),
    nodeCount: (cluster?.nodes.split(',') ?? nodeNames)?.length ?? readNumber(flags, 'node-count'),
    nodeNames,
    cluster,
    concurrency: readString(flags, 'concurrency'),
    rate: readNumber(flags, 'rate'),
    timeLimit: readDuration(flags, 'time-limit'),
    nemesisInterval: readDuration(flags, 'nemesis-interval'),
    faultBursts: readDuration(pattern.settings, 'fault-pattern timeout'),
    faultPattern: pattern.name,
    quorumChurn: readNumber(pattern.settings, 'fault-pattern changes'),
    churnProfile: readString(pattern.settings, 'fault-pattern profile'),
    assertions: flags['assertions'] !== false,
    attemptTimeout: readDuration(flags, 'attempt-timeout'),
    operationTimeout: readDuration(flags, 'operation-timeout'),
    seed: readNumber(flags, 'seed') ?? randomInt(2 ** 32),
    network: network === undefined ? undefined : splitNetwork(network),
    nodeLimits: readNodeLimits(flags),
    liveness: flags['liveness'] === true,
    recoveryTime: readDuration(flags, 'recovery-time'),
    stopsEarly: flags['stop-early'] === true,
    claim: readString(flags, 'claim'),
    availability: readAvailability(flags),
    set: splitSettings([(flags['set'] as readonly string[] | string | undefined) ?? [], topology].flat()),
  };
}

function readProgramFlag(flags: FlagValues, flag: string): string | undefined {
  const given = readString(flags, flag);
  if (given === undefined || (flags['bin'] ?? flags['lab']) !== undefined) return given;
  throw new UsageError(`--${flag} works only for node programs. Add --bin FILE, or remove --${flag}.`);
}

/** Translates `--topology` into the equivalent argument of `--set`. */
function readTopology(flags: FlagValues): readonly string[] {
  const name = readProgramFlag(flags, 'topology');
  if (name === undefined) return [];
  if (topologyNames.some((known) => known === name)) return [`topology=${name}`];
  throw unknownName('topology', name, topologyNames);
}

function readAvailability(flags: FlagValues): number | undefined {
  const given = readString(flags, 'availability');
  if (given === undefined) return undefined;
  const fraction = given === 'total' ? 1 : given.trim() === '' ? Number.NaN : Number(given);
  if (fraction >= 0 && fraction <= 1) return fraction;
  throw new UsageError(`--availability must be total or a fraction from 0 to 1, for example 0.95; got "${given}".`);
}

const byteUnits: { readonly [unit: string]: number } = { '': 1, k: 2 ** 10, m: 2 ** 20, g: 2 ** 30 };
/** Node.js itself needs this much memory. */
const minMemory = 64 * 2 ** 20;

/** Reads the resource limits of a node. Memory is in bytes. */
export function readNodeLimits(flags: FlagValues): { readonly memory?: number; readonly cpus?: number } {
  const memory = readString(flags, 'node-memory');
  const cpus = readNumber(flags, 'node-cpus');
  if (cpus !== undefined && !(cpus >= 0.01 && cpus <= 1_000))
    throw new UsageError(`--node-cpus must be a number from 0.01 to 1000, for example 0.5; got ${cpus}.`);
  if (memory === undefined) return cpus === undefined ? {} : { cpus };
  const [, count = '', unit = ''] = /^(\d+)([kmg]?)$/i.exec(memory) ?? [];
  const bytes = Number(count) * (byteUnits[unit.toLowerCase()] ?? 0);
  if (!(bytes >= minMemory))
    throw new UsageError(`--node-memory must be at least 64m, for example 256m or 2g; got "${memory}".`);
  return { memory: bytes, ...(cpus === undefined ? {} : { cpus }) };
}

/** Reads a duration in seconds, and checks it against the limits for that flag. */
function readDuration(flags: FlagValues, flag: keyof typeof durationLimits): number | undefined {
  const seconds = readSeconds(flags, flag);
  const [min, max] = durationLimits[flag];
  const given = readString(flags, flag)?.trim();
  // The plan validates plain numbers itself. Durations with a unit are checked here, so that the error quotes them as
  // typed.
  if (seconds === undefined || String(seconds) === given || (seconds >= min && seconds <= max)) return seconds;
  throw new UsageError(`--${flag} must be from ${min} to ${max} seconds, for example 30s; got "${given}".`);
}
