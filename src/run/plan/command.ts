/**
 * Builds the command that repeats a run: its seed, its environment, and every option that differs from the defaults.
 * Defaults that a planted bug changes are included explicitly, so that removing `--bug` from the command gives the
 * control run.
 */
import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { KubernetesTarget } from '../../protocol/origin.ts';
import { projectOf } from '../../protocol/store-accessors.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { inSeconds } from '../../core/time.ts';
import type { OptionValues } from '../../generators/workload.ts';
import { formatFaultPattern } from '../../core/options/settings.ts';
import { quoteLiteral } from '../../core/shell-quote.ts';
import type { PlanIdentity } from '../../report/run-report.ts';
import {
  type Test,
  claimsOf,
  defaultConfigFiles,
  defaultNodeCount,
  defaultsOf,
  type derivableTimes,
  nameScenarios,
  scheduleIn,
} from './plan.ts';
import { usesConvergenceTime } from './convergence-wait.ts';
import { claimDefaults, sharedFallbacks, withFallbacks, workloadFallbacks, workloadOptionsOf } from './options.ts';
import { formatNetwork } from './network.ts';
import { defaultNodes } from './nodes.ts';
import { defaultsForSystem, formatTiming } from './timing.ts';
import { usualWorkload } from './workload-support.ts';
import { loadOf } from './load.ts';

/** `program` is how the user invokes the harness, such as `./bin/harness`. */
export function repeatCommand(test: Test, program: string, resultsFolder?: string): string {
  const store = resultsFolder === undefined ? [] : ['--store', quote(resultsFolder)];
  const { timing } = test.plan;
  const seed = scheduleIn(test.plan)?.seed ?? test.plan.seed;
  const times = timing === undefined ? [] : ['--timing', formatTiming(timing)];
  return [program, 'test', ...planFlags(test), ...times, '--seed', seed, ...store].join(' ');
}

/**
 * Returns the identity that all runs of a plan share. It omits the flags that a planted bug implies, so that a matrix
 * cell has the same identity with or without the bug.
 */
export function identifyPlan(test: Test): PlanIdentity {
  const implied = bugDefaults(test);
  const settings = changedSettings(test).filter((setting) => !implied.includes(formatSetFlag(setting)));
  return {
    plan: planFlags(test)
      .filter((flag) => !implied.includes(flag))
      .join(' '),
    set: settings.map((setting) => setting.replace(/^system\./, '')).join(', '),
  };
}

/** Returns the flags of the repeat command that do not depend on the seed, each with its value. */
function planFlags(test: Test): readonly string[] {
  const { plan, system, bug } = test;
  const defaults = {
    ...defaultsForSystem(system, plan),
    ...loadOf(test).defaults({}, system, { name: plan.environment }),
  };
  // Without its flag, a time would follow the store's measurements.
  const usualTime = (name: (typeof derivableTimes)[number]): string =>
    plan.derived?.includes(name) === false ? '' : String(defaults[name]);
  const args = [...systemArgs(plan)];
  const addIfChanged = (flag: string, value: string, fallback: string, ofBug?: string | number): void => {
    const isDefault = value === fallback && value === String(ofBug ?? fallback);
    if (!isDefault || plan.source?.defaults.includes(flag.slice(2)) === true) args.push(`${flag} ${quote(value)}`);
  };
  if (plan.bug !== null) args.push(`--bug ${quote(plan.bug)}`);
  addIfChanged('--workload', plan.workload, defaults.workload, usualWorkload(system, bug, plan.systemOptions));
  addIfChanged('--nemesis', plan.nemeses.join(','), defaults.nemesis.join(','));
  if (system.kind === 'program' && plan.nodes.join() !== defaultNodes(system, plan.nodes.length).join())
    args.push(`--node-names ${quote(plan.nodes.join())}`);
  else if (plan.cluster === undefined)
    addIfChanged('--node-count', String(plan.nodes.length), String(defaultNodeCount(system)), bug?.nodeCount);
  addIfChanged('--concurrency', formatConcurrency(plan.concurrency, plan.nodes.length), defaults.concurrency);
  addIfChanged('--rate', String(plan.rate), String(defaults.rate));
  const schedule = scheduleIn(plan);
  // With a schedule, the default time limit depends on the schedule file, so always include the flag.
  addIfChanged('--time-limit', String(inSeconds(plan.timeLimit)), schedule ? '' : usualTime('timeLimit'));
  const interval = String(inSeconds(plan.nemesisInterval));
  addIfChanged('--nemesis-interval', interval, usualTime('nemesisInterval'), bug?.nemesisInterval);
  addIfChanged('--fault-pattern', describePattern(plan), 'long');
  if (schedule !== undefined) args.push(`--schedule ${quote(schedule.file)}`);
  if (schedule?.matchesRoles === true) args.push('--match-roles');
  addIfChanged('--attempt-timeout', String(inSeconds(plan.attemptTimeout)), usualTime('attemptTimeout'));
  addIfChanged('--operation-timeout', String(inSeconds(plan.operationTimeout)), usualTime('operationTimeout'));
  addIfChanged('--network', formatNetwork(plan.network), '');
  const { memory, cpus } = plan.nodeLimits;
  if (memory !== null) args.push(`--node-memory ${formatMemory(memory)}`);
  if (cpus !== null) args.push(`--node-cpus ${cpus}`);
  if (plan.assertions === false) args.push('--no-assertions');
  if (plan.liveness) args.push('--liveness');
  if (plan.secondRecovery !== undefined) args.push(`--second-recovery ${plan.secondRecovery}`);
  if (plan.fileSystem !== undefined) args.push(`--file-system ${plan.fileSystem}`);
  args.push(...recoveryFlags(test));
  if (typeof plan.upgradeFrom === 'string') args.push(`--upgrade-from ${quote(plan.upgradeFrom)}`);
  if (plan.stopsEarly === true) args.push('--stop-early');
  if (plan.cutAt !== undefined) args.push(`--cut-at ${inSeconds(plan.cutAt)}`);
  if (plan.claim !== undefined) args.push(`--claim ${plan.claim}`);
  if (plan.availability !== undefined)
    args.push(`--availability ${plan.availability === 1 ? 'total' : String(plan.availability)}`);
  if (plan.failOn !== undefined) args.push(`--fail-on ${plan.failOn.join(',')}`);
  args.push(...changedSettings(test).map(formatSetFlag));
  if (plan.cluster === undefined) args.push(`--env ${plan.environment}`);
  else args.push(`--nodes ${quote(plan.cluster.nodes)}`);
  args.push(...kubernetesArgs(plan.source?.kubernetes));
  const script = plan.cluster?.faults ?? null;
  if (script !== null) args.push(`--fault-script ${quote(script)}`);
  return args;
}

const kubernetesArgs = (target: KubernetesTarget | undefined): readonly string[] =>
  Object.entries<string | boolean | undefined>({ ...target }).flatMap(([name, value]) => {
    const flag = `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    return typeof value === 'string' ? `${flag} ${quote(value)}` : value === true ? flag : [];
  });

function describePattern({ pattern }: Test['plan']): string {
  if (pattern.kind === 'long' || pattern.kind === 'schedule') return 'long';
  if (pattern.pace === undefined) return pattern.kind === 'rounds' ? pattern.name : 'long';
  const timeout = inSeconds(pattern.pace);
  if (pattern.kind === 'failovers') return formatFaultPattern(nameScenarios(pattern), { timeout });
  if (pattern.kind !== 'churn')
    return formatFaultPattern(pattern.kind === 'rounds' ? pattern.name : 'bursts', { timeout });
  return formatFaultPattern('churn', { timeout, changes: pattern.changes, profile: pattern.profile });
}

function changedSettings(test: Test): readonly string[] {
  const { plan, system, bug, workload } = test;
  const systemDefaults = withFallbacks(system.options);
  const workloadDefaults = {
    ...workloadFallbacks(workload, system),
    ...claimDefaults(workload, claimsOf(test)),
    ...sharedFallbacks(workload, plan.environment),
  };
  return [
    ...listSettings(test, 'system', plan.systemOptions, [systemDefaults, { ...systemDefaults, ...bug?.options }]),
    ...listSettings(test, 'workload', plan.workloadOptions, [
      workloadDefaults,
      { ...workloadDefaults, ...workloadOptionsOf(bug, workload) },
    ]),
  ];
}

const formatSetFlag = (setting: string): string => `--set ${quote(setting)}`;

/**
 * Explains why a simulated run of a node program or a store did not repeat. Returns null for a protocol, which is required to be
 * deterministic.
 */
export function describeUnrepeatable(test: Test, program: string): string | null {
  const { isSupervised, noun } = capabilitiesOf(test.system);
  if (!isSupervised) return null;
  return `The simulation cannot repeat this ${noun} exactly, which is a limit of harness and not a fault of the ${noun}. To test it on real time: ${realTimeCommand(test, program)}`;
}

/** Returns the command that tests the system on real time, with the workload and the nemeses of a simulated test. */
export function realTimeCommand(test: Test, program: string, nemesis: string = test.plan.nemeses.join(',')): string {
  const { plan, system } = test;
  const settings =
    system.kind === 'store' ? listSettings(test, 'system', plan.systemOptions, [withFallbacks(system.options)]) : [];
  const environment = projectOf(system) === undefined ? 'local' : 'docker';
  const args = ['--workload', quote(plan.workload), '--nemesis', quote(nemesis), '--node-count', plan.nodes.length];
  return [program, 'test', ...systemArgs(plan), ...args, ...settings.map(formatSetFlag), '--env', environment].join(
    ' ',
  );
}

/** Returns the command that replays the run with this name. */
export function replayCommand(name: string, program: string, resultsFolder?: string): string {
  const path = quote(join(resultsFolder ?? 'store', name));
  return `${program} replay ${path}${resultsFolder === undefined ? '' : ` --store ${quote(resultsFolder)}`}`;
}

/** Returns `name=value` for each value that differs from any of `defaults`. */
function listSettings(
  { plan, system, workload }: Test,
  owner: 'system' | 'workload',
  values: OptionValues,
  defaults: readonly OptionValues[],
): readonly string[] {
  const names = [...system.options, ...workload.options].map(({ name }) => name);
  return Object.entries(values)
    .filter(([name, value]) => defaults.some((fallbacks) => fallbacks[name] !== value))
    .map(([name, value]) => {
      const isAmbiguous = names.filter((other) => other === name).length > 1;
      const mask = owner === 'system' ? plan.masks?.[name] : undefined;
      return `${isAmbiguous ? `${owner}.` : ''}${name}=${mask ?? value}`;
    });
}

/** Returns the options that a planted bug sets (`ofBug`), except those that have a different value in `values`. */
const kept = (ofBug: OptionValues, values: OptionValues): OptionValues =>
  Object.fromEntries(Object.entries(ofBug).filter(([name, value]) => values[name] === value));

/**
 * Returns the flags whose defaults the planted bug changed, as they appear in the repeat command. Omits flags that the
 * user set to another value.
 */
export function bugDefaults(test: Test): readonly string[] {
  const { plan, system, workload, bug } = test;
  if (bug === null) return [];
  const defaults = defaultsOf(plan.environment);
  const flags = [
    ['--workload', plan.workload, defaults.workload, bug.workload],
    ['--node-count', plan.nodes.length, defaultNodeCount(system), bug.nodeCount],
    ['--nemesis-interval', inSeconds(plan.nemesisInterval), defaults.nemesisInterval, bug.nemesisInterval],
  ] as const;
  return [
    ...flags
      .filter(([, value, fallback, ofBug]) => value === ofBug && value !== fallback)
      .map(([flag, value]) => `${flag} ${quote(String(value))}`),
    ...listSettings(test, 'system', kept(bug.options, plan.systemOptions), [withFallbacks(system.options)]).map(
      formatSetFlag,
    ),
    ...listSettings(test, 'workload', kept(workloadOptionsOf(bug, workload), plan.workloadOptions), [
      workloadFallbacks(workload, system),
    ]).map(formatSetFlag),
  ];
}

/** Returns the arguments that select the system and the user's other definitions. */
export function systemArgs(plan: Pick<Test['plan'], 'system' | 'source'>): readonly string[] {
  const services = plan.source?.services?.[plan.system] ?? [];
  return [...sourceArgs(plan), ...(services.length === 0 ? [] : ['--services', quote(services.join())])];
}

function sourceArgs({ system, source }: Pick<Test['plan'], 'system' | 'source'>): readonly string[] {
  if (source === null) return ['--system', system];
  const path = relative('.', source.path);
  const file = quote(path.startsWith('..') ? path : `./${path}`);
  if (source.flag === 'system') return [...configArgs(source.config), '--system', file];
  if (source.flag === 'client') {
    const files = source.compose?.map((compose) => relative('.', compose));
    const compose = files === undefined ? [] : ['--compose', quote(files.join())];
    return [...configArgs(source.config), ...compose, '--client', source.client ?? file];
  }
  if (source.flag === 'lab') return ['--lab', system, file];
  if (source.flag === 'bin')
    return [
      '--bin',
      path.startsWith('..') ? quote(source.path) : file,
      ...(source.args ?? []).map((arg) => quote(`--bin-arg=${arg}`)),
    ];
  return [...configArgs(source.path), '--system', system];
}

/**
 * Returns the `--config` arguments. They are omitted if harness would find that file in the working directory anyway.
 */
function configArgs(config: string | undefined): readonly string[] {
  if (config === undefined) return [];
  const path = relative('.', config);
  const isFound = defaultConfigFiles.find((name) => name === path || existsSync(name)) === path;
  return isFound ? [] : ['--config', quote(path.startsWith('-') ? `./${path}` : path)];
}

/** Formats a multiple of the node count as `2n`, the way most users would type it. */
const formatConcurrency = (concurrency: number, nodeCount: number): string =>
  concurrency % nodeCount === 0 ? `${concurrency / nodeCount}n` : String(concurrency);

const formatMemory = (bytes: number): string => (bytes % 2 ** 20 === 0 ? `${bytes / 2 ** 20}m` : String(bytes));

/** Quotes an argument for the shell, if necessary. The shell still expands the variable of a secret option. */
export const quote = (value: string): string =>
  value
    .split(/(?<==)(\$HARNESS_\w+)(?=,|$)/)
    .map((part, index) => (index % 2 === 1 ? `"${part}"` : part === '' && index > 0 ? '' : quoteLiteral(part)))
    .join('');

/** A deadline for progress needs its own flag only where `--recovery-time` would also change the wait for replicas. */
function recoveryFlags(test: Test): readonly string[] {
  const { stallTime, convergenceTime } = test.plan;
  const stated = usesConvergenceTime(test) ? convergenceTime : stallTime;
  return [
    ...(stated === undefined ? [] : [`--recovery-time ${inSeconds(stated)}`]),
    ...(stallTime === undefined || stallTime === stated ? [] : [`--stall-time ${inSeconds(stallTime)}`]),
  ];
}
