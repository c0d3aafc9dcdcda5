/** Expands a request into a complete plan, and rejects invalid or unsupported input before anything starts. */
import { UnsupportedError, UsageError } from '../../core/errors.ts';
import { includesAll } from '../../core/nemesis-list.ts';
import { unknownName } from '../../core/suggest.ts';
import { inSeconds, seconds } from '../../core/time.ts';
import type { EnvironmentName, Limitations } from '../../environments/environment.ts';
import { type FaultKind, type FaultVariant, affectedNodes } from '../../environments/faults.ts';
import { churnPresets } from '../schedule/churn/profile.ts';
import { hasRealShortFaults } from '../schedule/real/pattern.ts';
import {
  type NemesisContext,
  forStore,
  listNemeses,
  parseSelection,
  readSelection,
  withRoles,
} from '../schedule/selection.ts';
import {
  type Bug,
  type Claim,
  type Guarantee,
  type System,
  anyConsistencyModels,
  adminFunctions,
  findGuarantee,
} from '../../protocol/system.ts';
import { strictestAssumptions } from '../judge/assumptions.ts';
import { areClaimsDecidable } from '../judge/model-reports.ts';
import { currentOptionName, renameKeys } from '../../core/aliases.ts';
import { type Catalogue, find, systemFor } from './catalogue.ts';
import { withFaultPattern } from './fault-pattern.ts';
import { parseNetwork } from './network.ts';
import { checkNodeNames, defaultNodes } from './nodes.ts';
import { parseSettings, withFallbacks, workloadFallbacks, workloadOptionsOf } from './options.ts';
import {
  durationLimits,
  type PlannedSchedule,
  type RunPlan,
  type RunningCluster,
  type Source,
  type Test,
  claimsAbout,
  claimsOf,
  defaultNodeCount,
  defaultsForSystem,
  isFaulty,
  ownClaims,
  rateLimits,
} from './plan.ts';
import { restrictTo, supportedBy, unsupported, defaultWorkload } from './workload-support.ts';

/** The command-line options of a run. Undefined fields get their defaults. */
export interface PlanRequest {
  readonly system: string;
  readonly bug?: string | undefined;
  readonly workload?: string | undefined;
  /** For example `partition:ring,kill`. */
  readonly nemesis?: string | undefined;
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
  /** The `timeout` setting of `--fault-pattern`, in seconds. */
  readonly faultBursts?: number | undefined;
  /** The `profile` setting of `--fault-pattern`. */
  readonly churnProfile?: string | undefined;
  /** Whether the system checks its assertions. Default: true. */
  readonly assertions?: boolean | undefined;
  /** The `changes` setting of `--fault-pattern`. */
  readonly quorumChurn?: number | undefined;
  /** The name in `--fault-pattern`. */
  readonly faultPattern?: string | undefined;
  readonly schedule?: PlannedSchedule | undefined;
  /** In seconds. */
  readonly attemptTimeout?: number | undefined;
  /** In seconds. */
  readonly operationTimeout?: number | undefined;
  readonly seed: number;
  readonly set?: readonly string[] | undefined;
  /** The value of `--network`, for example `delay=1-20,loss=0.01`. */
  readonly network?: string | undefined;
  readonly nodeLimits?: Partial<RunPlan['nodeLimits']> | undefined;
  readonly liveness?: boolean | undefined;
  /** In seconds. */
  readonly recoveryTime?: number | undefined;
  readonly stopsEarly?: boolean | undefined;
  /** The value of `--claim`: the name of a consistency model. */
  readonly claim?: string | undefined;
  /** The fraction of calls that must succeed. */
  readonly availability?: number | undefined;
  readonly source?: Source | undefined;
}

export interface EnvironmentChoice {
  readonly name: EnvironmentName;
  readonly reason: string;
  readonly faults: ReadonlySet<FaultKind>;
  readonly limitations?: Limitations;
  readonly serviceFaults?: ReadonlySet<FaultKind>;
  readonly serviceLimitations?: () => Limitations;
}

/** Fills in the defaults and validates the result. Throws a UsageError if the request cannot be run. */
export function expand(request: PlanRequest, environment: EnvironmentChoice, catalogue: Catalogue): Test {
  const { system, bug, workload } = findParts(request, catalogue);
  const defaults = defaultsForSystem(environment.name, system);
  const timeLimit = checkDuration('time-limit', request.timeLimit ?? defaults.timeLimit);
  const nodeCount = checkInteger(
    '--node-count',
    request.nodeCount ?? bug?.nodeCount ?? defaultNodeCount(system),
    1,
    99,
  );
  const nodes = request.nodeNames === undefined ? defaultNodes(system, nodeCount) : checkNodeNames(request.nodeNames);
  const nemesisInterval = request.nemesisInterval ?? bug?.nemesisInterval ?? defaults.nemesisInterval;
  const set = parseSettings(request.set ?? [], [
    { owner: 'system', name: system.name, definitions: system.options },
    { owner: 'workload', name: workload.name, definitions: workload.options },
  ]);
  const systemOptions = withFallbacks(system.options, bug?.options ?? {}, set.system);
  const options = { bug: bug?.name ?? null, values: systemOptions };
  // Throws a UsageError if the system rejects this combination of options.
  const claims = system.claims(options, nodes);
  const restricted = restrictTo(system, options);
  const workloadOptions = {
    ...workloadFallbacks(workload, restricted),
    ...workloadOptionsOf(bug, workload),
    ...set.workload,
  };
  const claim = request.claim === undefined ? undefined : findModel(request.claim, workload);
  const nemesis = request.nemesis ?? nemesesInSchedule(request.schedule) ?? defaults.nemesis;
  const judged = claim === undefined ? claimsAbout(workload.functions(workloadOptions), claims) : [];
  const subject = { system, nodes, claims: judged, own: claims };
  const { nemeses, selections } = select(nemesis, subject, environment, catalogue);
  const plan: RunPlan = {
    system: system.name,
    source: request.source ?? null,
    bug: bug?.name ?? null,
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
    ...readShortFaults(request),
    ...(request.assertions === false ? { assertions: false } : {}),
    ...(request.schedule === undefined ? {} : { schedule: request.schedule }),
    seed: checkInteger('--seed', request.seed, 0, Number.MAX_SAFE_INTEGER),
    attemptTimeout: seconds(checkDuration('attempt-timeout', request.attemptTimeout ?? defaults.attemptTimeout)),
    operationTimeout: seconds(
      checkDuration('operation-timeout', request.operationTimeout ?? defaults.operationTimeout),
    ),
    network: request.network === undefined ? {} : parseNetwork(request.network),
    nodeLimits: { memory: null, cpus: null, ...request.nodeLimits },
    ...readLiveness(request),
    ...(request.stopsEarly === true ? { stopsEarly: true } : {}),
    ...(claim === undefined ? {} : { claim }),
    ...(request.availability === undefined ? {} : { availability: request.availability }),
  };
  const parts = { plan, system: restricted, bug, workload, selections };
  const test = withFaultPattern(parts, request.faultPattern, includesAll(nemesis));
  validate(test, environment);
  return test;
}

const readLiveness = ({ liveness = false, recoveryTime }: PlanRequest): Pick<RunPlan, 'liveness' | 'recoveryTime'> => ({
  liveness,
  ...(recoveryTime === undefined ? {} : { recoveryTime: seconds(checkDuration('recovery-time', recoveryTime)) }),
});

function readShortFaults({
  faultBursts,
  quorumChurn,
  churnProfile,
}: PlanRequest): Pick<RunPlan, 'faultBursts' | 'quorumChurn' | 'churnProfile'> {
  const preset = churnPresets.find((name) => name === churnProfile);
  if (churnProfile !== undefined && preset === undefined)
    throw unknownName('churn profile', churnProfile, churnPresets);
  return {
    ...(faultBursts === undefined ? {} : { faultBursts: seconds(checkDuration('fault-pattern timeout', faultBursts)) }),
    ...(quorumChurn === undefined
      ? {}
      : { quorumChurn: checkInteger('--fault-pattern changes', quorumChurn, 1, 100_000) }),
    ...(preset === undefined ? {} : { churnProfile: preset }),
  };
}

function findParts(request: PlanRequest, catalogue: Catalogue): Pick<Test, 'system' | 'bug' | 'workload'> {
  const system = find('system', request.system, catalogue.systems);
  const bug = request.bug === undefined ? null : findBug(system, request.bug);
  const name = request.workload ?? bug?.workload ?? system.workload ?? defaultWorkload(system, catalogue.workloads);
  const workload = find('workload', name, catalogue.workloads);
  return { system: systemFor(system, workload), bug, workload };
}

/** Returns the faults that are injected only if the user names them. */
export function optInFaults(system: System, environment: EnvironmentName): ReadonlySet<FaultKind | FaultVariant> {
  // Maelstrom injects none of these faults by default, so a node program need not tolerate them.
  if (system.kind === 'program') return new Set(['kill', 'clock', 'packets:duplicate']);
  // Adding these to `all` would change the plans of released searches.
  if (system.kind !== 'service' || environment !== 'sim') return new Set(['admin']);
  // Duplicates affect only a store that uses UDP.
  return new Set(['admin', 'membership', 'partition:one-way', 'packets:duplicate']);
}

/** Returns the nemeses with the variants that depend on the system. */
export function nemesesFor(system: System, { nemeses }: Catalogue): Catalogue['nemeses'] {
  const known = withRoles(nemeses, system.roles, system.roleOf?.bind(system));
  return system.kind === 'service' ? forStore(known, adminFunctions(system)) : known;
}

const nemesesInSchedule = (schedule: PlannedSchedule | undefined): string | undefined =>
  schedule &&
  [
    ...new Set(
      schedule.faults.map(({ nemesis, variant }) =>
        `${nemesis}:${variant}` === 'disk:corrupt' ? 'disk:corrupt' : nemesis,
      ),
    ),
  ].join(',');

interface Subject {
  readonly system: System;
  readonly nodes: RunPlan['nodes'];
  /** The claims that the run is checked against. */
  readonly claims: readonly Claim[];
  /** All claims of the system, ignoring `--claim`. */
  readonly own: readonly Claim[];
}

/**
 * Selects the variants of these nemeses that are supported by both the environment and the system, and allowed by the
 * claims.
 */
function select(
  nemesis: string,
  { system, nodes, claims, own }: Subject,
  environment: EnvironmentChoice,
  catalogue: Catalogue,
): Pick<RunPlan, 'nemeses'> & Pick<Test, 'selections'> {
  const known = nemesesFor(system, catalogue);
  const context = {
    nodeCount: nodes.length,
    environment: withStoreFaults(system, faultSupport(system, environment)),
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
  return { nemeses, selections: parseSelection(nemeses.join(','), known, context) };
}

/** Adds the faults that work for stores wherever harness starts the nodes. */
function withStoreFaults(system: System, support: NemesisContext['environment']): NemesisContext['environment'] {
  const limitations = new Map(support.limitations);
  const [isStore, isAttached] = [system.kind === 'service', support.name === 'attached'];
  if (isAttached)
    limitations.set('admin', 'Admin functions are not called on a running cluster. Remove admin from --nemesis.');
  else if (adminFunctions(system).length === 0)
    limitations.set(
      'admin',
      `The system ${system.name} has no admin functions. Remove admin from --nemesis${isStore ? ", or add them to the store's definition" : ''}.`,
    );
  if (isAttached || !isStore)
    limitations.set('corrupt', 'disk:corrupt works only for stores that harness starts. Choose another fault.');
  const kinds = (['admin', 'corrupt'] as const).filter((kind) => !limitations.has(kind));
  return { ...support, faults: new Set([...support.faults, ...kinds]), limitations };
}

/** Returns the faults that the environment supports for this system, and the reason for each unsupported one. */
function faultSupport(system: System, environment: EnvironmentChoice): NemesisContext['environment'] {
  if (system.kind === 'program') return programFaultSupport(environment.name);
  if (system.kind === 'service' && environment.name === 'sim') return simulatedStoreFaultSupport(environment);
  const all = new Map(environment.limitations);
  if (system.kind === 'service') {
    for (const [part, reason] of environment.serviceLimitations?.() ?? []) all.set(part, reason);
    all.set('partition:one-way', noOneWayPartitions);
  }
  if (system.kind === 'protocol' || environment.name !== 'local')
    all.set(
      'kill:power',
      'Power loss is supported only for stores, with --env local or --env sim. For other systems in simulation, kill already discards unsynced writes.',
    );
  if (system.kind === 'service' && !all.has('disk') && environment.serviceFaults?.has('disk') !== true)
    all.set(
      'disk',
      'Disk faults of stores, except for disk:corrupt, are supported only with --env local or --env sim.',
    );
  if (system.kind === 'service' && system.clock === undefined)
    all.set(
      'clock',
      `The clocks of ${system.name} cannot be changed on real nodes, where clock faults need a program that works with libfaketime and a store definition that reports the time (clock). Use --env sim.`,
    );
  else if (system.kind === 'service' && environment.name !== 'local')
    all.set('clock', 'Clock faults of stores are supported only with --env local or --env sim.');
  if (system.kind === 'protocol' && environment.name === 'local')
    all.set(
      'packets:rate',
      'On local processes, only stores support packets:rate. Choose packets:delay, or use --env docker or --env sim.',
    );
  if (environment.name !== 'sim')
    all.set(
      'clock:within-bound',
      'Clock steps within an error bound are too small to confirm on real nodes. Use --env sim.',
    );
  if (system.membership?.transfer === undefined)
    all.set(
      'membership:transfer',
      `The system ${system.name} does not support leadership transfer. Choose another membership variant.`,
    );
  const more = system.kind === 'service' ? (environment.serviceFaults ?? []) : [];
  const faults = new Set([...environment.faults, ...more].filter((kind) => !all.has(kind)));
  return { name: environment.name, faults, limitations: all };
}

const noOneWayPartitions =
  'On real nodes, stores do not support one-way partitions. Choose another partition, or use --env sim.';

function simulatedStoreFaultSupport({ name, faults, limitations }: EnvironmentChoice): NemesisContext['environment'] {
  const all = new Map<FaultKind | FaultVariant, string>([
    ...(limitations ?? []),
    ['membership:transfer', 'Stores transfer leadership through an admin function. Use --nemesis admin.'],
  ]);
  return { name, faults: new Set([...faults].filter((kind) => !all.has(kind))), limitations: all };
}

function programFaultSupport(name: EnvironmentName): NemesisContext['environment'] {
  const noDisk = 'Node programs use the real file system, whose faults harness cannot inject. Choose another nemesis.';
  const limitations = new Map<FaultKind | FaultVariant, string>([
    ['disk', noDisk],
    ['kill:power', noDisk],
    ['membership', "Maelstrom's protocol has no membership changes. Choose another nemesis."],
    ['packets:rate', 'The network of node programs cannot limit bandwidth. Choose another variant of packets.'],
  ]);
  if (name !== 'sim')
    limitations.set('clock', 'The clocks of a node program can be changed only in simulation. Add --env sim.');
  const kinds: readonly FaultKind[] = ['partition', 'kill', 'pause', 'clock', 'packets'];
  return { name, faults: new Set(kinds.filter((kind) => !limitations.has(kind))), limitations };
}

/** Looks up the names in a stored plan. Throws a UsageError if one is unknown to this version. */
export function resolve(plan: RunPlan, catalogue: Catalogue): Test {
  const system = find('system', plan.system, catalogue.systems);
  const nemeses = nemesesFor(system, catalogue);
  const workload = find('workload', plan.workload, catalogue.workloads);
  return {
    plan: {
      ...plan,
      systemOptions: renameKeys(plan.systemOptions, (name) => currentOptionName('system', system, name)),
      workloadOptions: renameKeys(plan.workloadOptions, (name) => currentOptionName('workload', workload, name)),
    },
    system: restrictTo(systemFor(system, workload), { bug: plan.bug, values: plan.systemOptions }),
    bug: plan.bug === null ? null : findBug(system, plan.bug),
    workload,
    selections: readSelection(plan.nemeses.join(','), nemeses, plan.nodes.length),
  };
}

/** Like `resolve`, for a plan that will run again. Selects only the nemesis variants that the original run had. */
export function resolveToRun(plan: RunPlan, environment: EnvironmentChoice, catalogue: Catalogue): Test {
  const test = resolve(plan, catalogue);
  const subject = { system: test.system, nodes: plan.nodes, claims: claimsOf(test), own: ownClaims(test) };
  const selected = { ...test, selections: select(plan.nemeses.join(','), subject, environment, catalogue).selections };
  validateSchedule(selected);
  return selected;
}

function findBug(system: System, name: string): Bug {
  const bug = system.bugs.find((candidate) => candidate.name === name);
  if (bug !== undefined) return bug;
  if (system.bugs.length === 0) throw new UsageError(`The system ${system.name} has no planted bugs. Remove --bug.`);
  const known = system.bugs.map((candidate) => candidate.name);
  throw unknownName(`bug of ${system.name}`, name, known);
}

function findModel(name: string, { property }: Test['workload']): Guarantee {
  const models = property === undefined ? anyConsistencyModels : [...anyConsistencyModels, property.name];
  return findGuarantee(name, models);
}

function parseConcurrency(text: string, nodeCount: number): number {
  const match = /^(\d+)(n?)$/.exec(text);
  const count = match === null ? Number.NaN : Number(match[1]) * (match[2] === 'n' ? nodeCount : 1);
  if (count >= 1 && count <= 10_000) return count;
  throw new UsageError(
    `--concurrency must be 1 to 10000 clients, for example 10, or 2n for twice the number of nodes; got "${text}".`,
  );
}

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

function validate(test: Test, environment: EnvironmentChoice): void {
  const { plan, system, workload } = test;
  if (plan.assertions === false && (plan.environment !== 'sim' || test.system.kind !== 'protocol'))
    throw new UsageError('--no-assertions works only for protocols in simulation. Remove it.');
  if (plan.recoveryTime !== undefined && system.kind === 'protocol')
    throw new UsageError(`The claims of ${system.name} determine its recovery time. Remove --recovery-time.`);
  if (plan.recoveryTime !== undefined && plan.environment !== 'sim')
    throw new UsageError('--recovery-time works only in simulation. Add --env sim, or remove the flag.');
  if (plan.attemptTimeout > plan.operationTimeout)
    throw new UsageError(
      `--attempt-timeout ${inSeconds(plan.attemptTimeout)} must not be longer than --operation-timeout ` +
        `${inSeconds(plan.operationTimeout)}, or clients never try a second node. Lower --attempt-timeout.`,
    );
  if (system.kind !== 'service' && environment.name === 'attached')
    throw new UnsupportedError(
      `${system.name} runs only on nodes that harness starts. Remove --nodes, or choose a store with --system ./mystore.mjs.`,
    );
  if (environment.name !== 'sim' && system.kind !== 'program' && Object.keys(plan.network).length > 0)
    throw new UsageError(
      '--network works only in simulation and for node programs. Add --env sim, or remove the flag.',
    );
  if (plan.network.repairLoss !== undefined && (system.kind !== 'protocol' || system.repair === undefined))
    throw new UnsupportedError(`${system.name} declares no repair messages. Remove repair-loss from --network.`);
  if (system.kind === 'service' && plan.network.clientDelay !== undefined)
    throw new UnsupportedError('The clients of a store cannot be delayed. Remove client from --network.');
  if (plan.claim !== undefined && !areClaimsDecidable(test))
    throw new UsageError(
      `The workload ${workload.name} cannot check ${plan.claim}. Choose another --workload, or ${workload.decides.length === 0 ? 'remove --claim' : `pass one of these to --claim: ${workload.decides.map(({ model }) => model).join(', ')}`}.`,
    );
  validateFaultBursts(test);
  validateSchedule(test);
  validateOperations(test);
  workload.check?.(plan.workloadOptions);
  if (
    isFaulty(test) &&
    plan.faultBursts === undefined &&
    plan.schedule === undefined &&
    plan.nemesisInterval >= plan.timeLimit
  )
    throw new UsageError(
      `With --nemesis-interval ${inSeconds(plan.nemesisInterval)} and --time-limit ${inSeconds(plan.timeLimit)}, few ` +
        'or no faults would be injected. Shorten the interval or raise the time limit.',
    );
}

function validateOperations({ plan, system, workload }: Test): void {
  const isRestricted = system.restrictOperations?.({ bug: plan.bug, values: plan.systemOptions }) !== undefined;
  const onlyReads = workload.functions(plan.workloadOptions).every((f) => f === 'read');
  if (isRestricted && onlyReads && !system.operations.includes('write'))
    throw new UnsupportedError(
      `With these options, ${system.name} supports only ${supportedBy(system).join(', ')}, so the workload ${workload.name} would write nothing. Choose another --workload.`,
    );
  const missing = unsupported(workload, system, plan.workloadOptions);
  if (missing.length === 0) return;
  const weighted = workload.options.find(({ shareOf = '' }) => missing.includes(shareOf))?.shareOf;
  const advice = weighted === undefined ? '' : `, or set the weight of ${weighted} to 0`;
  const isOwnStore = system.kind === 'service' && plan.source !== null;
  const hint =
    isOwnStore && weighted !== undefined ? ` To test ${weighted}, add that function to the store's client.` : '';
  throw new UnsupportedError(
    `The workload ${workload.name} uses ${missing.join(', ')}, which ${system.name} does not support${isRestricted ? ' with these options' : ''} ` +
      `(it supports ${supportedBy(system).join(', ')}). Choose another workload${advice}.${hint}`,
  );
}

/** Throws a UsageError if fault bursts or quorum churn conflict with the rest of the plan. */
function validateFaultBursts({ plan, selections }: Test): void {
  const isSimulated = plan.environment === 'sim';
  if (plan.faultBursts === undefined && plan.faultPattern === undefined) return;
  const capable = selections
    .filter((one) => (isSimulated ? one.nemesis.shortFault !== undefined : hasRealShortFaults(one)))
    .map(({ nemesis }) => nemesis.name);
  if (capable.length === 0)
    throw new UsageError(
      'No selected nemesis supports short faults. Select partition, pause, kill or packets, for example.',
    );
  if (!isSimulated && plan.faultPattern === undefined && plan.schedule === undefined)
    throw new UsageError(
      'For node programs and running clusters, --fault-pattern works only in simulation. Add --env sim, or remove it.',
    );
  const hasChurn = plan.quorumChurn !== undefined || plan.faultPattern === 'churn';
  if (hasChurn && plan.nodes.length < 3)
    throw new UsageError(
      '--fault-pattern churn needs at least 3 nodes, so that the majority can change. Raise --node-count.',
    );
  if (hasChurn && !selections.some(({ nemesis }) => nemesis.churn?.sideline !== undefined))
    throw new UsageError(
      '--fault-pattern churn needs a nemesis that can remove nodes from the quorum. Add partition, pause, kill or packets.',
    );
  const variant = plan.nemeses.find((name) => capable.some((one) => name.startsWith(`${one}:`)));
  if (variant !== undefined)
    throw new UsageError(
      `Fault bursts choose their own targets. Use ${variant.replace(/:.*/, '')} instead of ${variant}.`,
    );
}

/** Throws a UsageError if the schedule conflicts with the rest of the plan. */
function validateSchedule({ plan, selections }: Test): void {
  if (plan.schedule === undefined) return;
  const { file, faults } = plan.schedule;
  if (plan.faultBursts !== undefined)
    throw new UsageError(
      '--schedule cannot be combined with --fault-pattern, because it lists every fault. Remove --fault-pattern.',
    );
  const names = selections.map(({ nemesis }) => nemesis.name);
  const unselected = faults.find(({ nemesis }) => !names.includes(nemesis));
  if (unselected !== undefined)
    throw new UsageError(
      `${file} contains faults of the nemesis ${unselected.nemesis}. Add it to --nemesis, or remove --nemesis.`,
    );
  const missing = faults.flatMap(({ fault }) => affectedNodes(fault)).find((node) => !plan.nodes.includes(node));
  if (missing !== undefined)
    throw new UsageError(
      `${file} targets node ${missing}, but the node count is ${plan.nodes.length}. Set --node-count.`,
    );
}
