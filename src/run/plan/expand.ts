/** Expands a request into a complete plan, and rejects invalid or unsupported input before anything starts. */
import { restoreOwnOptions } from '../../stored/names.ts';
import { traitsOf } from '../../core/environment-traits.ts';
import { UsageError } from '../../core/errors.ts';
import { type NemesisList, includesAll } from '../../core/options/nemesis-list.ts';
import type { Settings } from '../../core/options/settings.ts';
import { unknownName } from '../../core/suggest.ts';
import { type Duration, seconds } from '../../core/time.ts';
import { listProperties } from '../../generators/workload.ts';
import type { Claim } from '../../protocol/claim.ts';
import { type Guarantee, anyConsistencyModels, findGuarantee, isQueueModel } from '../../protocol/guarantees.ts';
import { adminFunctions } from '../../protocol/store-accessors.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { forStore, listNemeses, parseSelection, readSelection, withRoles } from '../schedule/selection.ts';
import type { Bug, System } from '../../protocol/system.ts';
import { strictestAssumptions } from './assumptions.ts';
import { type Catalogue, find, findSystem, systemFor } from './catalogue.ts';
import { usesConvergenceTime } from './convergence-wait.ts';
import { type PatternRequest, choosePattern } from './fault-pattern.ts';
import { readUpgrade } from './upgrade.ts';
import type { FileSystem } from '../../core/observed/disk-calls.ts';
import { type EnvironmentFaults, faultSupport, optInFaults } from './fault-support.ts';
import { parseNetwork } from './network.ts';
import { checkNodeNames, defaultNodes } from './nodes.ts';
import {
  claimDefaults,
  parseOwnSettings,
  parseSettings,
  sharedFallbacks,
  takesSettings,
  withFallbacks,
  workloadFallbacks,
  workloadOptionsOf,
} from './options.ts';
import {
  durationLimits,
  type PlannedSchedule,
  type Defaults,
  type RunPlan,
  type RunningCluster,
  type Source,
  type Test,
  claimsAbout,
  claimsOf,
  defaultNodeCount,
  derivableTimes,
  hasFixedFaults,
  ownClaims,
  rateLimits,
} from './plan.ts';
import { readSecrets } from './secret-options.ts';
import { validate, validateClaim, validateSchedule } from './validate.ts';
import { restrictTo, defaultWorkload, usualWorkload } from './workload-support.ts';
import { defaultsForSystem } from './timing.ts';
import type { Script } from './script.ts';
import type { Timing } from '../../protocol/store-timing.ts';
import { loadOf } from './load.ts';

/** The command-line options of a run. Undefined fields get their defaults. */
export interface PlanRequest {
  readonly system: string;
  readonly bug?: string | undefined;
  readonly workload?: string | undefined;
  readonly nemesis?: NemesisList | undefined;
  readonly nodeCount?: number | undefined;
  /** The value of `--node-names`. It must have `nodeCount` names. */
  readonly nodeNames?: readonly string[] | undefined;
  readonly cluster?: RunningCluster | undefined;
  /** `10`, or `2n` for twice the number of nodes. */
  readonly concurrency?: string | undefined;
  readonly rate?: number | undefined;
  /** In seconds. */
  readonly timeLimit?: number | undefined;
  /** In seconds. */
  readonly nemesisInterval?: number | undefined;
  readonly pattern?: PatternRequest | undefined;
  /** Whether the system checks its assertions. Default: true. */
  readonly assertions?: boolean | undefined;
  readonly schedule?: PlannedSchedule | undefined;
  /** Replaces the nemeses and the workload's generator. A sweep saves the cases of its first stage this way. */
  readonly script?: Script | undefined;
  /** In seconds. */
  readonly attemptTimeout?: number | undefined;
  /** In seconds. */
  readonly operationTimeout?: number | undefined;
  readonly timing?: Timing | undefined;
  readonly seed: number;
  readonly set?: Settings | undefined;
  /** For example `{ delay: '1-20', loss: 0.01 }`. */
  readonly network?: Settings | undefined;
  readonly nodeLimits?: Partial<RunPlan['nodeLimits']> | undefined;
  readonly liveness?: boolean | undefined;
  readonly secondRecovery?: RunPlan['secondRecovery'];
  readonly fileSystem?: FileSystem | undefined;
  /** In seconds. */
  readonly recoveryTime?: number | undefined;
  /** In seconds. */
  readonly stallTime?: number | undefined;
  readonly upgradeFrom?: string | undefined;
  /** Starts the nodes from prepared data folders. Only for stores in simulation. */
  readonly prepared?: true | undefined;
  readonly stopsEarly?: boolean | undefined;
  /** `--cut-at`: the time after which the main phase ends, in seconds. */
  readonly cutAt?: number | undefined;
  /**
   * Set if a search runs this seed on isolated processes. The value is the `--env` with which a user can repeat the run.
   */
  readonly isolatedAs?: 'local' | 'docker' | undefined;
  readonly optionalNemeses?: RunPlan['optionalNemeses'];
  /** The value of `--claim`: the name of a consistency model. */
  readonly claim?: string | undefined;
  /** The fraction of calls that must succeed. */
  readonly availability?: number | undefined;
  readonly failOn?: RunPlan['failOn'];
  readonly source?: Source | undefined;
}

export interface EnvironmentChoice extends EnvironmentFaults {
  readonly reason: string;
}

/** Fills in the defaults and validates the result. Throws a UsageError if the request cannot be run. */
export function expand(request: PlanRequest, environment: EnvironmentChoice, catalogue: Catalogue): Test {
  const { system, bug, workload } = findParts(request, catalogue);
  const defaults = findDefaults(request, { system, workload }, environment);
  const timeLimit = checkDuration('time-limit', request.timeLimit ?? defaults.timeLimit);
  const nodeCount = checkInteger(
    '--node-count',
    request.nodeCount ?? bug?.nodeCount ?? defaultNodeCount(system),
    1,
    99,
  );
  const nodes = request.nodeNames === undefined ? defaultNodes(system, nodeCount) : checkNodeNames(request.nodeNames);
  const nemesisInterval = request.nemesisInterval ?? bug?.nemesisInterval ?? defaults.nemesisInterval;
  const set = parseSettings(request.set ?? {}, [
    { owner: 'system', name: system.name, definitions: system.options },
    { owner: 'workload', name: workload.name, definitions: workload.options },
  ]);
  const secrets = readSecrets(system, set.system);
  const systemOptions = withFallbacks(system.options, bug?.options ?? {}, secrets.systemOptions);
  const options = { bug: bug?.name ?? null, values: systemOptions };
  // Throws a UsageError if the system rejects this combination of options.
  const claims = system.claims(options, nodes);
  const restricted = restrictTo(system, options);
  const claim = request.claim === undefined ? undefined : findModel(request.claim, workload);
  const fallbacks = workloadDefaults({ system: restricted, bug, workload }, claim, claims);
  const workloadOptions = { ...fallbacks, ...sharedFallbacks(workload, environment.name), ...set.workload };
  const nemesis = request.nemesis ?? nemesesInSchedule(request.schedule) ?? defaults.nemesis;
  const judged = claim === undefined ? claimsAbout(workload.functions(workloadOptions), claims) : [];
  const subject = { system, nodes, claims: judged, own: claims, isFixed: readFixedFaults(request) !== undefined };
  const { nemeses, selections } = select(nemesis, subject, environment, catalogue);
  const plan: RunPlan = {
    system: system.name,
    source: request.source ?? null,
    bug: bug?.name ?? null,
    ...secrets,
    systemOptions,
    workload: workload.name,
    workloadOptions,
    // Store the names that `all` stands for, because a later version may have more nemeses.
    nemeses,
    environment: environment.name,
    environmentReason: environment.reason,
    ...(request.cluster === undefined ? {} : { cluster: request.cluster }),
    nodes,
    concurrency: parseConcurrency(request.concurrency ?? defaults.concurrency, nodes.length),
    rate: checkNumber('--rate', request.rate ?? defaults.rate, ...rateLimits),
    timeLimit: seconds(timeLimit),
    nemesisInterval: seconds(checkDuration('nemesis-interval', nemesisInterval)),
    pattern: readFixedFaults(request) ?? { kind: 'long' },
    ...(request.assertions === false && { assertions: false }),
    seed: checkInteger('--seed', request.seed, 0, Number.MAX_SAFE_INTEGER),
    attemptTimeout: seconds(checkDuration('attempt-timeout', request.attemptTimeout ?? defaults.attemptTimeout)),
    operationTimeout: seconds(
      checkDuration('operation-timeout', request.operationTimeout ?? defaults.operationTimeout),
    ),
    network: parseNetwork(request.network),
    nodeLimits: { memory: null, cpus: null, ...request.nodeLimits },
    ...readTiming(request, system),
    liveness: request.liveness === true && !loadOf({ workload }).checksRecovery,
    ...readSecondRecovery(request, system, environment),
    ...readUpgrade(request, selections),
    ...readSimulation(request, system.kind === 'store' && traitsOf(environment.name).simulatesHardware),
    ...readSearchSettings(request),
    ...readRequirements(request, claim),
  };
  const parts = { plan, system: restricted, bug, workload, selections };
  const pattern = choosePattern(parts, checkPattern(request), includesAll(nemesis));
  const test = { ...parts, plan: { ...plan, pattern, ...readRecovery(request, parts) } };
  validate(test);
  return test;
}

/** Returns what the run must satisfy besides the system's own claims, or in their place. */
const readRequirements = (
  { failOn = [], availability }: PlanRequest,
  claim: RunPlan['claim'],
): Pick<RunPlan, 'claim' | 'failOn' | 'availability'> => ({
  ...(claim !== undefined && { claim }),
  ...(failOn.length > 0 && { failOn }),
  ...(availability !== undefined && { availability }),
});

const readFixedFaults = ({ schedule, script }: PlanRequest): RunPlan['pattern'] | undefined =>
  script === undefined ? schedule && { kind: 'schedule', schedule } : { kind: 'script', script };

const readSearchSettings = ({
  optionalNemeses,
  stopsEarly,
  cutAt,
}: PlanRequest): Pick<RunPlan, 'optionalNemeses' | 'stopsEarly' | 'cutAt'> => ({
  ...(cutAt !== undefined && { cutAt: readDuration('cut-at', cutAt) }),
  ...(optionalNemeses && { optionalNemeses }),
  ...(stopsEarly === true && { stopsEarly }),
});

const findDefaults = (
  request: PlanRequest,
  { system, workload }: Pick<Test, 'system' | 'workload'>,
  environment: EnvironmentChoice,
): Defaults => ({
  ...defaultsForSystem(system, { ...givenTimes(request), environment: environment.name }),
  ...loadOf({ workload }).defaults(request, system, environment),
});

const givenTimes = ({ timing, timeLimit = Infinity, operationTimeout = Infinity }: PlanRequest): Partial<RunPlan> => ({
  timing,
  timeLimit: seconds(timeLimit),
  operationTimeout: seconds(operationTimeout),
});

function readTiming(request: PlanRequest, system: System): Pick<RunPlan, 'timing' | 'derived'> {
  const { timing } = request;
  if (system.kind === 'store')
    return { ...(timing && { timing }), derived: derivableTimes.filter((name) => request[name] === undefined) };
  if (timing !== undefined) throw new UsageError(`--timing describes a store, but ${system.name} is none. Remove it.`);
  return {};
}

function readSecondRecovery(
  { secondRecovery, script }: PlanRequest,
  system: Test['system'],
  environment: EnvironmentChoice,
): Pick<RunPlan, 'secondRecovery'> {
  if (secondRecovery === undefined || script !== undefined) return {};
  if (!faultSupport(system, environment).faults.has('kill'))
    throw new UsageError('--second-recovery restarts the nodes, but harness cannot kill them here. Remove the flag.');
  return { secondRecovery };
}

function readSimulation(
  { prepared, schedule, fileSystem }: PlanRequest,
  isSimulatedStore: boolean,
): Pick<RunPlan, 'prepared' | 'fileSystem'> {
  if (prepared && !isSimulatedStore)
    throw new UsageError('Only a store in simulation can start from prepared folders.');
  return {
    ...(fileSystem === 'posix' && { fileSystem }),
    ...(isSimulatedStore && (prepared ?? schedule?.prepared) && { prepared: true }),
  };
}

function workloadDefaults(
  { system, bug, workload }: Pick<Test, 'system' | 'bug' | 'workload'>,
  claim: Guarantee | undefined,
  own: readonly Claim[],
): RunPlan['workloadOptions'] {
  const fallbacks = workloadFallbacks(workload, system);
  const claims = claim === undefined ? claimsAbout(workload.functions(fallbacks), own) : [{ model: claim }];
  return { ...fallbacks, ...claimDefaults(workload, claims), ...workloadOptionsOf(bug, workload) };
}

/** Applies `--recovery-time` to each of the two deadlines that the run has: that of progress, and that of convergence. */
function readRecovery(request: PlanRequest, test: Test): Pick<RunPlan, 'stallTime' | 'convergenceTime'> {
  const stated = readDuration('recovery-time', request.recoveryTime);
  const stall = readDuration('stall-time', request.stallTime);
  const { claimsLiveness } = capabilitiesOf(test.system);
  const detectsStalls =
    !claimsLiveness && !loadOf(test).checksRecovery && traitsOf(test.plan.environment).hasVirtualTime;
  const convergenceTime = stated !== undefined && usesConvergenceTime(test) ? stated : undefined;
  if (!detectsStalls && (stall !== undefined || stated !== convergenceTime)) {
    const flag = stall === undefined ? '--recovery-time' : '--stall-time';
    throw new UsageError(
      claimsLiveness
        ? `The claims of ${test.system.name} determine its recovery time. Remove ${flag}.`
        : `${flag} detects stalls only in simulation. Add --env sim, or remove the flag.`,
    );
  }
  const stallTime = detectsStalls ? (stall ?? stated) : undefined;
  return {
    ...(stallTime !== undefined && { stallTime }),
    ...(convergenceTime !== undefined && { convergenceTime }),
  };
}

function checkPattern({ pattern }: PlanRequest): PatternRequest | undefined {
  if (pattern?.timeout !== undefined) checkDuration('fault-pattern timeout', pattern.timeout);
  if (pattern?.name === 'churn') checkInteger('--fault-pattern changes', pattern.changes ?? 1, 1, 100_000);
  return pattern;
}

function findParts(request: PlanRequest, catalogue: Catalogue): Pick<Test, 'system' | 'bug' | 'workload'> {
  const system = findSystem(request.system, catalogue);
  const bug = request.bug === undefined ? null : findBug(system, request.bug);
  const set = parseOwnSettings(request.set ?? {}, { owner: 'system', name: system.name, definitions: system.options });
  const values = withFallbacks(system.options, bug?.options ?? {}, set);
  const preferred = isQueueModel(request.claim) ? 'queue' : usualWorkload(system, bug, values);
  const name =
    request.workload ??
    preferred ??
    (system.kind === 'store'
      ? defaultWorkload(system, catalogue.workloads, request.claim, (one) =>
          takesSettings(request.set ?? {}, system, one),
        )
      : defaultWorkload(system, catalogue.workloads));
  const workload = findWorkload(name, system, catalogue);
  return { system: systemFor(system, workload), bug, workload };
}

function findWorkload(name: string, system: System, { workloads }: Catalogue): Test['workload'] {
  const workload = find('workload', name, workloads);
  return workload.forSystem?.(system) ?? workload;
}

/** Returns the nemeses with the variants that depend on the system. */
export function nemesesFor(system: System, { nemeses }: Catalogue): Catalogue['nemeses'] {
  const known = withRoles(nemeses, system.roles, system.roleOf?.bind(system));
  return system.kind === 'store' ? forStore(known, adminFunctions(system)) : known;
}

/**
 * Lists the default variants of the requested nemeses that the run does not inject. Variants that make no sense for the
 * system, such as `kill:zone` without zones or `kill:minority` with one node, are not listed.
 */
export function listOmittedVariants({ plan, system, selections }: Test, catalogue: Catalogue): readonly string[] {
  if (hasFixedFaults(plan)) return [];
  const known = nemesesFor(system, catalogue);
  const used = new Set(
    selections.flatMap(({ nemesis, variants }) => variants.map(({ name }) => `${nemesis.name}:${name}`)),
  );
  return plan.nemeses.flatMap((nemesis) =>
    (known[nemesis]?.variants ?? [])
      .filter(
        ({ byNameOnly, ofZones, needs, minimumNodes }) =>
          minimumNodes <= plan.nodes.length &&
          byNameOnly !== true &&
          ofZones === undefined &&
          needs !== 'clock:within-bound',
      )
      .map(({ name }) => `${nemesis}:${name}`)
      .filter((name) => !used.has(name)),
  );
}

const nemesesInSchedule = (schedule: PlannedSchedule | undefined): NemesisList | undefined =>
  schedule && [
    ...new Set(
      schedule.faults.map(({ nemesis, variant }) =>
        `${nemesis}:${variant}` === 'disk:corrupt' ? 'disk:corrupt' : nemesis,
      ),
    ),
  ];

interface Subject {
  readonly system: System;
  readonly nodes: RunPlan['nodes'];
  /** The claims that the run is checked against. */
  readonly claims: readonly Claim[];
  /** All claims of the system, ignoring `--claim`. */
  readonly own: readonly Claim[];
  /** Whether a schedule or a script gives the faults. */
  readonly isFixed: boolean;
}

/**
 * Selects the variants of these nemeses that are supported by both the environment and the system, and allowed by the
 * claims.
 */
function select(
  nemesis: NemesisList,
  { system, nodes, claims, own, isFixed }: Subject,
  environment: EnvironmentChoice,
  catalogue: Catalogue,
): Pick<RunPlan, 'nemeses'> & Pick<Test, 'selections'> {
  const known = nemesesFor(system, catalogue);
  const context = {
    nodeCount: nodes.length,
    hasFixedFaults: isFixed,
    environment: faultSupport(system, environment),
    system: {
      name: system.name,
      hasMembership: system.membership !== undefined,
      hidesLeader: system.leadership === 'unreported',
      zones: system.zones?.(nodes),
      hasClockBound: system.clockBound !== undefined || strictestAssumptions(own).maxClockError !== undefined,
      onlyByName: optInFaults(system, environment.name),
    },
    assumes: strictestAssumptions(claims),
  };
  const nemeses = listNemeses(nemesis, known, context);
  return { nemeses, selections: parseSelection(nemeses, known, context) };
}

/** Looks up the names in a stored plan. Throws a UsageError if one is unknown to this version. */
export function resolve(plan: RunPlan, catalogue: Catalogue): Test {
  const system = findSystem(plan.system, catalogue);
  const nemeses = nemesesFor(system, catalogue);
  const workload = findWorkload(plan.workload, system, catalogue);
  const values = restoreOwnOptions('system', system, plan.systemOptions);
  const workloadOptions = restoreOwnOptions('workload', workload, plan.workloadOptions);
  return {
    plan: { ...plan, ...readSecrets(system, values), workloadOptions },
    system: restrictTo(systemFor(system, workload), { bug: plan.bug, values }),
    bug: plan.bug === null ? null : findBug(system, plan.bug),
    workload,
    selections: readSelection(plan.nemeses, nemeses, plan.nodes.length, hasFixedFaults(plan)),
  };
}

/** Like `resolve`, for a plan that will run again. Selects only the nemesis variants that the original run had. */
export function resolveToRun(plan: RunPlan, environment: EnvironmentChoice, catalogue: Catalogue): Test {
  const test = resolve(plan, catalogue);
  const subject = {
    system: test.system,
    nodes: plan.nodes,
    claims: claimsOf(test),
    own: ownClaims(test),
    isFixed: hasFixedFaults(plan),
  };
  const selected = { ...test, selections: select(plan.nemeses, subject, environment, catalogue).selections };
  validateSchedule(selected);
  return selected;
}

/** Returns the test of a saved run as if it had been given `--claim`. Throws a UsageError if it cannot check that model. */
export function withClaim(test: Test, name: string): Test {
  const claimed = { ...test, plan: { ...test.plan, claim: findModel(name, test.workload) } };
  validateClaim(claimed);
  return claimed;
}

function findBug(system: System, name: string): Bug {
  const bug = system.bugs.find((candidate) => candidate.name === name);
  if (bug !== undefined) return bug;
  if (system.bugs.length === 0) throw new UsageError(`The system ${system.name} has no planted bugs. Remove --bug.`);
  const known = system.bugs.map((candidate) => candidate.name);
  throw unknownName(`bug of ${system.name}`, name, known);
}

function findModel(name: string, workload: Test['workload']): Guarantee {
  return findGuarantee(name, [...anyConsistencyModels, ...listProperties(workload).map((one) => one.name)]);
}

function parseConcurrency(text: string, nodeCount: number): number {
  const match = /^(\d+)(n?)$/.exec(text);
  const count = match === null ? Number.NaN : Number(match[1]) * (match[2] === 'n' ? nodeCount : 1);
  if (count >= 1 && count <= 10_000) return count;
  throw new UsageError(
    `--concurrency must be 1 to 10000 clients, for example 10, or 2n for twice the number of nodes; got "${text}".`,
  );
}

const readDuration = (flag: keyof typeof durationLimits, value: number | undefined): Duration | undefined =>
  value === undefined ? undefined : seconds(checkDuration(flag, value));

function checkDuration(flag: keyof typeof durationLimits, value: number): number {
  const [min, max] = durationLimits[flag];
  return checkNumber(`--${flag}`, value, min, max);
}

function checkNumber(flag: string, value: number, min: number, max: number): number {
  if (value >= min && value <= max) return value;
  throw new UsageError(`${flag} must be a number from ${min} to ${max}; got ${value}.`);
}

function checkInteger(flag: string, value: number, min: number, max: number): number {
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  throw new UsageError(`${flag} must be a whole number from ${min} to ${max}; got ${value}.`);
}
