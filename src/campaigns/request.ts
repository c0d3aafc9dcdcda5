/** Builds the request for a run from the options of a command, and rejects options that exclude each other. */
import { resolve } from 'node:path';
import { randomInt } from 'node:crypto';
import type { Definitions, LoadedDefinitions } from '../catalogue/configuration.ts';
import { UsageError } from '../core/errors.ts';
import { namesNemesis } from '../core/options/nemesis-list.ts';
import { unknownName } from '../core/suggest.ts';
import { loadOf } from '../run/plan/load.ts';
import type { PlanRequest } from '../run/plan/expand.ts';
import { parseSettings } from '../run/plan/options.ts';
import { type Source, type Test, isProgramSource } from '../run/plan/plan.ts';
import { churnPresets } from '../run/schedule/churn/profile.ts';
import { patternNames } from '../run/schedule/real/pattern.ts';
import type { PatternSettings, TestOptions } from './options.ts';

/** `suggested` are the systems to list if none was selected. */
export function buildRequest(
  options: TestOptions,
  { system, source, catalogue }: Definitions,
  suggested: readonly string[] = Object.keys(catalogue.systems),
): PlanRequest {
  if (
    options.upgradeFrom !== undefined &&
    options.schedule === undefined &&
    !namesNemesis(options.nemesis, { name: 'upgrade' })
  )
    throw new UsageError('--upgrade-from needs --nemesis upgrade. Add the nemesis, or remove the flag.');
  if (system === undefined)
    throw new UsageError(
      `Choose a system to test: --system ${suggested.join(' | ')}. For a node program, use --bin FILE.`,
    );
  const store = catalogue.systems[system];
  const port = store?.kind === 'store' ? store.usualPorts?.[0] : undefined;
  const nodes = options.nodes?.map((node) => (port === undefined || /:\d*$/.test(node) ? node : `${node}:${port}`));
  return { system, ...buildSharedRequest({ ...options, nodes }, source) };
}

/** @throws UsageError if a built-in client is used without `--claim`. A protocol does not determine the guarantees. */
export function requireClaim(
  { claim, workload }: TestOptions,
  { system = '', source, catalogue }: LoadedDefinitions,
): void {
  const store = catalogue.systems[system];
  const named = workload === undefined ? undefined : catalogue.workloads[workload];
  const needsClaim = named === undefined || loadOf({ workload: named }).needsClaim;
  if (claim === undefined && needsClaim && source?.client !== undefined && store?.kind === 'defined-store')
    throw new UsageError(
      `--client ${source.client} needs the model that your store claims. Add --claim MODEL. The usual ones are ${store.standalone.usualClaims?.join(', ')}.`,
    );
}

/** Returns the part of a request that does not depend on the system. */
export function buildSharedRequest(options: TestOptions, source: Source | undefined): Omit<PlanRequest, 'system'> {
  const { nodes, nodeCount, nodeNames, topology, faultPattern, availability } = options;
  const cluster = describeCluster(options);
  if (nodeNames !== undefined) requireProgram('node-names', source);
  if (nodeNames !== undefined && nodeCount !== undefined)
    throw new UsageError('--node-names already determines the number of nodes. Remove --node-count.');
  if (topology !== undefined) requireProgram('topology', source);
  if (topology !== undefined && options.set?.['topology'] !== undefined)
    throw new UsageError('--set topology was given twice. Keep one.');
  return {
    source,
    cluster,
    nodeNames,
    bug: options.bug,
    workload: options.workload,
    nemesis: options.nemesis,
    network: options.network,
    claim: options.claim,
    rate: options.rate,
    timeLimit: options.timeLimit,
    nemesisInterval: options.nemesisInterval,
    attemptTimeout: options.attemptTimeout,
    operationTimeout: options.operationTimeout,
    timing: options.timing,
    recoveryTime: options.recoveryTime,
    stallTime: options.stallTime,
    nodeCount: (nodes ?? nodeNames)?.length ?? nodeCount,
    concurrency: options.concurrency?.toString(),
    pattern: faultPattern && readPattern(faultPattern),
    assertions: options.assertions !== false,
    seed: options.seed ?? randomInt(2 ** 32),
    nodeLimits: { memory: options.nodeMemory ?? null, cpus: options.nodeCpus ?? null },
    liveness: options.liveness === true,
    secondRecovery: options.secondRecovery,
    fileSystem: options.fileSystem,
    upgradeFrom: options.upgradeFrom?.replace(/^\..*/, (folder) => resolve(folder)),
    stopsEarly: options.stopEarly === true,
    cutAt: options.cutAt,
    availability: availability === 'total' ? 1 : availability,
    failOn: options.failOn,
    set: { ...options.set, ...(topology !== undefined && { topology }) },
  };
}

function describeCluster({ nodes, nodeCount, faultScript }: TestOptions): PlanRequest['cluster'] {
  if (nodes !== undefined && nodeCount !== undefined)
    throw new UsageError('--nodes already determines the number of nodes. Remove --node-count.');
  if (nodes !== undefined) return { nodes: nodes.join(','), faults: faultScript ?? null };
  if (faultScript === undefined) return undefined;
  throw new UsageError('--fault-script needs a running cluster. Add its addresses: --nodes host:port,host:port.');
}

export function requireProgram(flag: string, source: Source | undefined): void {
  if (!isProgramSource(source))
    throw new UsageError(`--${flag} works only for node programs. Add --bin FILE, or remove --${flag}.`);
}

/** @throws UsageError unless all seeds from `first` on are safe integers. */
export function requireSafeSeeds(first: number, count: number): void {
  if (first > Number.MAX_SAFE_INTEGER - count + 1)
    throw new UsageError(`--seed ${first} is too large for ${count} seeds. Use a smaller one.`);
}

/** Returns the options that the user set, grouped by owner (system or workload). */
export const userSettings = (
  { set = {} }: Pick<PlanRequest, 'set'>,
  { system, workload }: Test,
): ReturnType<typeof parseSettings> =>
  parseSettings(set, [
    { owner: 'system', name: system.name, definitions: system.options },
    { owner: 'workload', name: workload.name, definitions: workload.options },
  ]);

/** Converts the value of `--fault-pattern`. If it has no name, its settings imply one. */
export function readPattern({ name: given, timeout, changes, profile }: PatternSettings): PlanRequest['pattern'] {
  const isChurn = (changes ?? profile) !== undefined;
  const implied = isChurn ? 'churn' : timeout === undefined ? undefined : 'bursts';
  const name = findName('fault pattern', given, patternNames) ?? implied;
  if (name === 'churn') return { name, timeout, changes, profile: findName('churn profile', profile, churnPresets) };
  if (isChurn) throw new UsageError('Only --fault-pattern churn takes changes and a profile. Remove them.');
  if (name !== 'long') return name && { name, timeout };
  if (timeout === undefined) return { name };
  throw new UsageError('--fault-pattern long takes no timeout. Remove it, or choose another pattern.');
}

function findName<Name extends string>(noun: string, given: string | undefined, known: readonly Name[]) {
  const name = known.find((one) => one === given);
  if (given !== undefined && name === undefined) throw unknownName(noun, given, known);
  return name;
}
