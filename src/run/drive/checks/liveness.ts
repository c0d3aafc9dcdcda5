/**
 * The liveness phase, which checks that a system makes progress. It picks a set of nodes that, according to a claim, is
 * enough for progress. These nodes stay healthy, and the others are disabled for the whole phase. The guaranteed
 * operations must then succeed on every healthy node before a deadline. TigerBeetle's simulator, the VOPR, has the same
 * two phases: first safety under faults, then liveness of a core.
 *
 * The deadline is the claimed recovery time plus twelve operation timeouts, because clients issue operations at their
 * own pace. The phase ends as soon as everything has succeeded, usually after a second or two; only a failure takes the
 * full time. If no recovery time is claimed, or the network is too unreliable for progress, a lack of progress makes
 * the run inconclusive and is not a finding.
 *
 * A rare operation may be tried only once before the deadline, and fail because of a conflict. The deadline is
 * therefore extended while only a few operations have failed.
 *
 * Node programs and stores claim no recovery time, so `--recovery-time` supplies it (see supervised-liveness.ts). Their
 * followers may refuse calls, so a stall is reported only if calls still fail on every healthy node after that time.
 */
import { type HistoryEvent, effectsOf, operationsIn } from 'knossos-ts';
import { groupBy } from '../../../core/group-by.ts';
import type { NodeId } from '../../../core/ids.ts';
import { describeObservation } from '../../../core/observed/observation-text.ts';
import { seeded, type Random } from '../../../core/random.ts';
import {
  type Duration,
  type Instant,
  inSeconds,
  milliseconds,
  nanoseconds,
  plus,
  seconds,
  since,
} from '../../../core/time.ts';
import type { Cluster, World } from '../../../environments/environment.ts';
import type { Faults, Fault, FaultKind, Link } from '../../../environments/faults.ts';
import { keepsMajorities } from '../../../nemesis/bounds.ts';
import { between, others } from '../../../nemesis/grudge.ts';
import type { Claim } from '../../../protocol/claim.ts';
import type { Call } from '../../../protocol/client.ts';
import type { Outcome } from '../../../protocol/outcomes.ts';
import { exemptions } from '../../../report/checks.ts';
import { byzantineNodes } from '../../plan/byzantine.ts';
import { type RunPlan, type Test, paceIn, progressClaimsOf, scriptIn } from '../../plan/plan.ts';
import { type Mark, type MarkOf, marksOf, tourVariant } from '../../history/marks.ts';
import { type Ruling, ruleOn } from '../../plan/recovery-policy.ts';
import type { Ending, LivenessPlan } from '../../plan/script.ts';
import { isLivenessClaimed } from '../../plan/script-progress.ts';
import { toMark } from '../event-recorder.ts';
import type { FaultInjector } from '../fault-injector.ts';
import type { EndedOperation, Operations } from '../operations.ts';
import type { LivenessProgress } from '../step-budget.ts';
import {
  isUpdate,
  judgesLastMajority,
  nextCallsAt,
  pickRequiredFunctions,
  withRequiredProgress,
} from '../supervised-liveness.ts';
import { type GroupRequirement, GroupProgress } from './group-progress.ts';

export interface LivenessOptions {
  readonly test: Test;
  readonly nodes: readonly NodeId[];
  readonly faults: Pick<Faults, 'inject' | 'heal'>;
  readonly injector: Pick<FaultInjector, 'active' | 'stop' | 'unhealed' | 'removals'>;
  readonly world: Pick<World, 'now' | 'after'>;
  readonly cluster: Pick<Cluster, 'findings' | 'store' | 'simulation' | 'virtualTime'>;
  readonly clients: Pick<Operations, 'pauseClients' | 'sendCall'>;
  /** The history before the phase. */
  readonly events: readonly HistoryEvent[];
  readonly mark: (mark: Mark) => void;
  /** Receives the finding of a stall. Default: `mark`. */
  readonly onStall?: (finding: MarkOf<'finding'>) => void;
  /**
   * The round number within the tour (see tour.ts), starting at 1. Undefined for the initial round, before the tour.
   */
  readonly round?: number;
}

/** `stuck` means that the earlier faults did not heal in time. */
export type LivenessState = 'running' | 'done' | 'stuck';

/** A function that must succeed at least once during the phase. */
interface Requirement {
  /** The node whose clients must succeed. Null if any healthy node will do. */
  readonly node: NodeId | null;
  readonly f: string;
  met: boolean;
  /** The home node of each operation that started in this phase and did not succeed. */
  readonly failedOn: NodeId[];
  lastError: string;
}

/** The ID of the first fault of the liveness phase. It is far above the IDs of scheduled faults, which start at 1. */
const firstFaultId = 1_000_001;
const prepareLimit = seconds(60);
const quiet = milliseconds(1500);
/**
 * The length of the fault-free period after the liveness phase. It is shorter for a fast system, as indicated by the
 * `timeout` of `--fault-pattern`.
 */
const quietTime = (plan: RunPlan): Duration => Math.min(quiet, 2 * (paceIn(plan) ?? quiet)) as Duration;

/** The recovery time to assume if none is claimed. */
const defaultRecovery = seconds(30);
/** The number of operations that may time out at a client before one succeeds. */
const maxTimeouts = 12;

/**
 * Returns how long the phase of a program or a store may last beyond the recovery time, in nanoseconds. That is
 * `maxTimeouts` operation timeouts, capped at a minute or three timeouts, whichever is longer. The cap exists because a
 * stalled store may be busy all that time, and use up the CPU time of a search.
 */
const supervisedGrace = (operationTimeout: Duration): number =>
  Math.min(maxTimeouts * operationTimeout, Math.max(seconds(60), 3 * operationTimeout));

/**
 * The minimum number of failed calls for a finding. Even a correct system may fail a few, for example because of a
 * conflict.
 */
export const minTries = 3;
/**
 * The number of failed calls that proves a lack of progress. Only calls for unmet requirements count. With fewer
 * failures, the phase is extended, up to `maxPeriods` times its normal limit.
 */
const conclusiveFailures = 10;
const maxPeriods = 5;

const recoveryTime = ({ within }: Ruling): Duration => within ?? defaultRecovery;

const ruleOnProgress = (options: LivenessOptions): Ruling =>
  ruleOn('progress', options.test, { faults: pastFaults(options), hasFindings: options.cluster.findings().length > 0 });

export class Liveness {
  readonly #options: LivenessOptions;
  readonly plan: LivenessPlan;
  readonly #healthy: readonly NodeId[];
  readonly #requirements: readonly Requirement[];
  readonly #faults: readonly (LivenessFault & { readonly id: number })[];
  /** Set if each replication group must serve too. */
  readonly #groups: GroupProgress | undefined;
  readonly #ruling: Ruling;
  readonly #limit: Duration;
  #deadline: Instant;
  #periods = 1;
  readonly #startedAt: Instant;
  readonly #stepsBefore: number;
  /** Whether the bound comes from `--recovery-time` instead of a claim. */
  readonly #isSupervised: boolean;
  /** When the faults of this phase became the only active faults. Null until then. */
  #settledAt: Instant | null = null;
  #failedHeals = 0;

  /** Returns null if the plan has no liveness phase, or if no claim guarantees progress. */
  static create(
    options: LivenessOptions,
    ending: Ending | undefined = scriptIn(options.test.plan)?.ending,
  ): Liveness | null {
    const { liveness, concurrency } = options.test.plan;
    const isSupervised = options.test.plan.recoveryTime !== undefined;
    if (isSupervised && ruleOnProgress(options).mode === 'skipped') return null;
    if (ending !== undefined) return ending.kind === 'liveness' ? new Liveness(options, ending) : null;
    if (!liveness && !isSupervised) return null;
    const random = seeded(options.test.plan.seed).fork('liveness');
    const candidates = findCandidates(options, progressClaims(options));
    const healthy = pickHealthySet(candidates, random);
    if (healthy === null && isSupervised) return null;
    if (healthy === null) {
      options.mark(toMark({ kind: 'skipped-liveness', because: 'no-claim' }));
      return null;
    }
    // Clients keep their home node only if they divide evenly among the nodes. In that case every healthy node must
    // serve. Otherwise a success on any healthy node (null) is enough.
    const servers = concurrency % options.nodes.length === 0 && !isSupervised ? healthy.nodes : [null];
    return new Liveness(options, {
      healthy: healthy.nodes,
      required: servers.flatMap((node) => healthy.required.map((f) => ({ node, f }))),
      faults: pickFaults(candidates, healthy.nodes, random),
      ...(isSupervised && { groups: true }),
    });
  }

  constructor(options: LivenessOptions, { healthy, required, faults, groups }: LivenessPlan) {
    const { test, nodes } = options;
    const { operationTimeout } = test.plan;
    const script = scriptIn(test.plan);
    this.#options = options;
    const progress = groups && new GroupProgress(test, options.events, { healthy, required, faults });
    this.#groups = progress?.unmet.length === 0 ? undefined : progress;
    this.plan = { healthy, required, faults, ...(this.#groups && { groups }) };
    this.#healthy = healthy;
    this.#startedAt = options.world.now();
    this.#stepsBefore = options.cluster.virtualTime?.trace().events ?? 0;
    this.#isSupervised = test.plan.recoveryTime !== undefined;
    const isHonest = !byzantineNodes(test).some((node) => healthy.includes(node));
    this.#ruling =
      script === undefined || (isHonest && isLivenessClaimed(this.plan, progressClaims(options), nodes))
        ? ruleOnProgress(options)
        : { mode: 'noted', why: 'unclaimed-nodes', within: undefined };
    const grace = this.#isSupervised ? supervisedGrace(operationTimeout) : maxTimeouts * operationTimeout;
    this.#limit = nanoseconds(recoveryTime(this.#ruling) + grace);
    this.#deadline = plus(options.world.now(), prepareLimit);
    this.#requirements = required.map(({ node, f }) => ({ node, f, met: false, failedOn: [], lastError: '' }));
    const firstId = firstFaultId + (options.round ?? 0) * faultKinds.length;
    this.#faults = faults.map((one, index) => ({ ...one, id: firstId + index }));
  }

  /**
   * Disables the nodes outside the healthy set, and heals all other faults. Normally the nodes are disabled first, so
   * that the cluster gets no chance to recover. Healing comes first in two cases:
   * - A claim limits how many nodes may be down. The old and new faults together could exceed that limit.
   * - A membership fault is active. Undoing it needs a majority.
   */
  start(): void {
    const { injector, test, cluster } = this.#options;
    if (this.#isSupervised) cluster.simulation?.stabilizeNetwork();
    const isLimited = progressClaimsOf(test).some(({ assumes }) => assumes.maxDown !== undefined);
    const settled = (): void => {
      this.#settledAt = this.#options.world.now();
      this.#deadline = plus(this.#settledAt, this.#limit);
    };
    if (isLimited || injector.active.some(({ fault }) => fault.kind === 'membership'))
      return injector.stop(() => this.#inject(settled));
    const both = countdown(2, settled);
    this.#inject(both);
    injector.stop(both);
  }

  ended(operation: EndedOperation): void {
    const { home, node = home, call, invokedAt, outcome } = operation;
    if (this.#settledAt === null || invokedAt < this.#settledAt || !this.#healthy.includes(home)) return;
    if (call.f === 'txn' && !committedWrite(call, outcome)) return;
    // For a script, a node program or a store, ignore failed calls that were invoked within the recovery time. Even a
    // correct system may fail those calls, and a script may make no others.
    const isTooEarly =
      (this.#isSupervised || this.#options.test.plan.pattern.kind === 'script') &&
      invokedAt < this.#settledAt + recoveryTime(this.#ruling);
    this.#groups?.ended(operation, isTooEarly);
    const { test } = this.#options;
    for (const requirement of this.#requirements) {
      if (this.#isSupervised && outcome.type === 'ok')
        requirement.met ||= isUpdate(test, requirement.f) === isUpdate(test, call.f);
      if (requirement.f !== call.f || (requirement.node !== null && requirement.node !== home)) continue;
      if (outcome.type === 'ok') requirement.met = true;
      else if (!isTooEarly) {
        requirement.failedOn.push(home);
        // A client may have tried a disabled node last. That node's error does not explain the stall.
        if (this.#healthy.includes(node) || requirement.lastError === '') requirement.lastError = outcome.error.text;
      }
    }
  }

  /** The number of faults that have ended without a confirmed healing. Includes the faults of earlier rounds. */
  get unhealed(): number {
    return this.#options.injector.unhealed + this.#failedHeals;
  }

  get isSettled(): boolean {
    return this.#settledAt !== null;
  }

  get hasServed(): boolean {
    return this.unhealed === 0 && this.#requirements.every(({ met }) => met);
  }

  /**
   * Whether some unmet requirement already has enough failed calls for a finding. A call may still succeed before the
   * deadline and meet the requirement.
   */
  get hasFailed(): boolean {
    return this.#requirements.some((one) => !one.met && this.#countTries(one) >= minTries);
  }

  get progress(): LivenessProgress {
    return { elapsed: since(this.#startedAt, this.#options.world.now()), stepsBefore: this.#stepsBefore };
  }

  /** Extends the deadline by the time for which the harness was stalled. */
  extend(by: Duration): void {
    this.#deadline = plus(this.#deadline, by);
  }

  /**
   * Polls the state of the phase. If the system made no progress, that is written to the journal before this returns
   * `done`.
   */
  state(interrupted: boolean): LivenessState {
    const isBrief = this.#options.test.plan.fullRecoveryTime !== undefined;
    const late = this.#options.world.now() >= this.#deadline || (isBrief && this.hasFailed);
    if (this.#settledAt === null) return late ? 'stuck' : 'running';
    if (this.#options.injector.unhealed > 0) return this.#skip();
    if (interrupted || !this.#keepsMajority) return 'done';
    const [{ clients, world }, start] = [this.#options, this.#settledAt];
    if (this.hasServed) this.#groups?.probe(clients, world.now(), start, start + recoveryTime(this.#ruling));
    else if (this.#isSupervised) this.#relieve(start);
    const unmet = this.#groups?.unmet ?? [];
    if (this.hasServed && unmet.length === 0) return 'done';
    if (!late) return 'running';
    // Report no stall if a healthy node has failed to restart. A later phase reports the failed restart instead.
    const recovering = this.#options.cluster.store?.recoveringNodes() ?? [];
    const failing = recovering.filter((one) => one.kind === 'pending-restart' || one.exits > 0);
    if (failing.some(({ node }) => this.#healthy.some((one) => one === node))) return 'done';
    if (this.hasServed) return this.#reportGroups(unmet);
    if (this.#needsMoreTries()) {
      this.#periods++;
      this.extend(this.#extension);
      return 'running';
    }
    this.#reportMissing();
    return 'done';
  }

  /**
   * Heals the disabled nodes. Waits for the environment's responses, then for a quiet period, and then calls `done`.
   * The quiet period lets operations succeed without a fault. A run with overlapping faults may have no other such
   * period.
   */
  heal(done: () => void): void {
    const { faults, mark, test, world, clients } = this.#options;
    if (this.#isSupervised) clients.pauseClients(world.now());
    // Skip the quiet period for programs and stores. They get their fault-free time from an extended main phase.
    const rest = this.#isSupervised ? seconds(0) : quietTime(test.plan);
    const answered = countdown(this.#faults.length, () => void world.after(rest, done));
    for (const { id, fault } of this.#faults) {
      mark({ mark: 'end', id, kind: fault.kind });
      faults.heal(id, (answer) => {
        if (!answer.ok) this.#failedHeals++;
        mark({ mark: 'ended', id, kind: fault.kind, held: answer.ok, text: answer.ok ? answer.value : answer.error });
        answered();
      });
    }
  }

  #inject(done: () => void): void {
    const { faults, mark, round } = this.#options;
    const answered = countdown(this.#faults.length, done);
    for (const { id, fault, nodes } of this.#faults) {
      const [variant, targets] =
        round === undefined
          ? [fault.kind, `${nodes.join(' ')} for good`]
          : [tourVariant, `${nodes.join(' ')} (primary) | ${this.#healthy.join(' ')}`];
      mark({ mark: 'begin', id, nemesis: 'liveness', variant, targets, nodes, fault });
      faults.inject(id, fault, (answer) => {
        mark({ mark: 'begun', id, kind: fault.kind, held: answer.ok, text: answer.ok ? answer.value : answer.error });
        answered();
      });
    }
  }

  /** Whether the healthy nodes are still a majority if the nodes that did not rejoin count as down. */
  get #keepsMajority(): boolean {
    const { injector, nodes } = this.#options;
    const faults = [...injector.removals, ...this.#faults.map(({ fault }) => fault)];
    return injector.removals.length === 0 || keepsMajorities(faults, nodes, []);
  }

  #relieve(settledAt: Instant): void {
    const { world, clients, test } = this.#options;
    const waited = world.now() - settledAt;
    const next = nextCallsAt(test, waited, recoveryTime(this.#ruling), this.#extension);
    if (next > waited) clients.pauseClients(plus(settledAt, nanoseconds(Math.ceil(next))));
  }

  get #extension(): Duration {
    return this.#isSupervised ? nanoseconds(this.#limit - recoveryTime(this.#ruling)) : this.#limit;
  }

  /** Counts the failed calls. For a program or a store, counts them per healthy node and returns the minimum. */
  #countTries({ failedOn }: Pick<Requirement, 'failedOn'>, nodes = this.#healthy): number {
    if (!this.#isSupervised) return failedOn.length;
    return Math.min(...nodes.map((node) => failedOn.filter((home) => home === node).length));
  }

  #countFailures(): number {
    return this.#requirements.reduce((sum, { met, failedOn }) => sum + (met ? 0 : failedOn.length), 0);
  }

  #needsMoreTries(): boolean {
    if (this.#isSupervised)
      return (
        this.#periods < maxPeriods && this.#requirements.every((one) => one.met || this.#countTries(one) < minTries)
      );
    if (this.#options.test.plan.pattern.kind === 'script' || this.#ruling.mode !== 'enforced') return false;
    const failures = this.#countFailures();
    return failures > 0 && failures < conclusiveFailures && this.#periods < maxPeriods;
  }

  /** Skips the check, because a fault that did not heal may affect a healthy node. */
  #skip(): 'done' {
    this.#options.mark(toMark({ kind: 'skipped-liveness', because: 'unhealed-fault' }));
    return 'done';
  }

  /** Reports each group whose calls still failed after the recovery time. */
  #reportGroups(unmet: readonly GroupRequirement[]): 'done' {
    const { mark, onStall = mark, injector, world } = this.#options;
    const removed = injector.removals.map(({ node }) => node);
    const down = others(this.#options.nodes, others(this.#healthy, removed));
    const failing = unmet.filter(({ failedOn }) => failedOn.length > 0);
    // One excused outage excuses all groups, because a store may refuse every call while one of its shards is missing.
    const isExcused = removed.length > 0 || unmet.some(({ isEnforced }) => !isEnforced);
    for (const [group, own] of groupBy(failing, (one) => one.group)) {
      const [[{ nodes, lastError: error = '' }], calls] = [own, own.map(({ kind }) => kind).toSorted()];
      const outage = { kind: 'unserving-group', group, calls, down, waited: this.#waited, error } as const;
      const text = describeObservation(outage);
      if (isExcused) mark(toMark(outage));
      else if (this.#ruling.mode === 'enforced' && own.some((one) => this.#countTries(one, nodes) >= minTries))
        onStall({ mark: 'finding', kind: 'liveness', node: '', at: world.now(), text, nodes });
      else mark(toMark({ kind: 'undecided-liveness', text: `${text} These calls do not suffice to show a stall.` }));
    }
    return 'done';
  }

  get #waited(): Duration {
    return nanoseconds(this.#limit + (this.#periods - 1) * this.#extension);
  }

  /**
   * Reports the guaranteed operations that never succeeded: as a finding if they were tried often enough, and otherwise
   * as a note.
   */
  #reportMissing(): void {
    const { mark, onStall = mark, test, world } = this.#options;
    const isScript = test.plan.pattern.kind === 'script';
    const neededTries =
      isScript || this.#isSupervised || (this.#periods > 1 && this.#countFailures() < conclusiveFailures)
        ? minTries
        : 1;
    const missing = this.#requirements.filter(({ met }) => !met);
    const failed = missing.filter((one) => this.#countTries(one) >= neededTries);
    const untried = missing.filter((one) => this.#countTries(one) < neededTries);
    const waited = inSeconds(this.#waited);
    const healthy = this.#isSupervised && this.#faults.length === 0 ? 'all nodes' : `only ${this.#healthy.join(', ')}`;
    const prefix = `With ${healthy} healthy for ${Number(waited.toPrecision(3))} s`;
    if (failed.length > 0) {
      const { mode, why } = this.#ruling;
      const caveat = mode === 'enforced' ? '' : `, but ${exemptions[why]}`;
      const text = `${prefix}, these operations never succeeded: ${formatRequirements(failed)}${caveat}. Last error: ${withPeriod(failed[0]?.lastError ?? '')}`;
      const nodes = this.#healthy.filter((node) => failed.some((one) => one.node === node));
      if (mode === 'enforced') onStall({ mark: 'finding', kind: 'liveness', node: '', at: world.now(), text, nodes });
      else mark(toMark({ kind: 'undecided-liveness', text }));
    }
    if (this.#isSupervised && failed.length > 0) return;
    const rarely = `tried these operations fewer than ${minTries} times${this.#isSupervised ? ' on some node' : ''}`;
    const byClients = neededTries === 1 ? 'no client tried these operations' : `the clients ${rarely}`;
    const problem = isScript ? `the script ${rarely} after the recovery time` : byClients;
    if (untried.length > 0)
      mark(toMark({ kind: 'undecided-liveness', text: `${prefix}, ${problem}: ${formatRequirements(untried)}.` }));
  }
}

/**
 * Whether a transaction committed a write. Read-only and aborted transactions may need fewer nodes, so they do not
 * count.
 */
function committedWrite({ f, key, value }: Call, { type, ...rest }: Outcome): boolean {
  const { attempts, refused } = effectsOf({ f, key, type, input: value, output: 'value' in rest ? rest.value : null });
  return attempts.length > 0 && !refused;
}

export const pastFaults = ({ events }: Pick<LivenessOptions, 'events'>): readonly Fault[] =>
  marksOf(events).flatMap(({ mark }) => (mark.mark === 'begin' ? [mark.fault] : []));

/**
 * Whether any client operation has succeeded. Always true for a script, because shrinking may have removed its
 * successful calls.
 */
const hasWorked = ({ test, events }: LivenessOptions): boolean =>
  test.plan.pattern.kind === 'script' || events.some(({ type, process }) => type === 'ok' && process !== 'nemesis');

const progressClaims = (options: LivenessOptions): readonly Claim[] =>
  options.test.plan.recoveryTime === undefined
    ? progressClaimsOf(options.test)
    : withRequiredProgress(options.test, pastFaults(options), hasWorked(options));

const findCandidates = ({ test, nodes, events, injector }: LivenessOptions, claims: readonly Claim[]): Candidates => ({
  claims,
  functions:
    test.plan.recoveryTime === undefined
      ? test.workload.functions(test.plan.workloadOptions)
      : pickRequiredFunctions(test, operationsIn(events)),
  nodes,
  byzantine: byzantineNodes(test),
  sidelined: judgesLastMajority(test)
    ? (injector.active.findLast(({ variant }) => variant === 'sideline')?.nodes ?? [])
    : undefined,
  kinds: new Set(test.selections.flatMap(({ nemesis }) => nemesis.needs)),
});

/** Adds a final period, which a system's error message may lack. */
const withPeriod = (text: string): string => (text.endsWith('.') ? text : `${text}.`);

const formatRequirements = (requirements: readonly Requirement[]): string =>
  requirements.map(({ node, f }) => (node === null ? f : `${f} at ${node}`)).join(', ');

/** Returns a function that calls `done` on its `count`-th call. Calls `done` immediately if `count` is 0. */
function countdown(count: number, done: () => void): () => void {
  if (count === 0) done();
  let left = count;
  return () => {
    if (--left === 0) done();
  };
}

export interface HealthySet {
  readonly nodes: readonly NodeId[];
  /** The functions that must succeed on every healthy node. */
  readonly required: readonly string[];
}

export interface Candidates {
  readonly claims: readonly Claim[];
  /** The functions that the workload generates. */
  readonly functions: readonly string[];
  readonly nodes: readonly NodeId[];
  /** Byzantine nodes never count as healthy. Default: none. */
  readonly byzantine?: readonly NodeId[];
  /** The nodes to keep down, if the claims allow it. Default: random nodes. */
  readonly sidelined?: readonly NodeId[] | undefined;
  /** The kinds of faults that the nemeses of the run inject. */
  readonly kinds: ReadonlySet<FaultKind>;
}

/** The kinds of faults that can last for the whole phase. */
const faultKinds = ['kill', 'pause', 'partition'] as const;

/**
 * Picks the nodes that stay healthy. Usually this is the smallest set for which a claim guarantees progress, because
 * the system then depends on every one of them. Sometimes it is a larger set, for which more functions may be
 * guaranteed. Picks all nodes if the run has no suitable faults. Returns null if no claim guarantees progress.
 */
export function pickHealthySet(candidates: Candidates, random: Random): HealthySet | null {
  const { claims, functions, nodes, kinds, byzantine = [], sidelined } = candidates;
  const honest = others([...others(random.shuffle(nodes), sidelined ?? []), ...(sidelined ?? [])], byzantine);
  const spared = honest.filter((node) => claims.some(({ assumes }) => assumes.neverDown?.includes(node) === true));
  const order = [...spared, ...others(honest, spared)];
  const mayBreak = faultKinds.some((kind) => kinds.has(kind));
  const down = claims.map(({ assumes }) => assumes.maxDown ?? nodes.length);
  const minSize = mayBreak ? Math.max(1, spared.length, nodes.length - Math.min(nodes.length, ...down)) : order.length;
  const sets: HealthySet[] = [];
  for (let size = minSize; size <= order.length; size++) {
    const chosen = order.slice(0, size);
    const healthy = nodes.filter((node) => chosen.includes(node));
    const required = functions.filter((f) => claims.some((claim) => claim.live(healthy, nodes).includes(f)));
    if (required.length > 0) sets.push({ nodes: healthy, required });
  }
  const [smallest] = sets;
  if (smallest === undefined) return null;
  if (sidelined !== undefined)
    return sets.find((set) => set.nodes.length + sidelined.length >= nodes.length) ?? smallest;
  return random.chance(0.75) ? smallest : random.pick(sets);
}

export interface LivenessFault {
  readonly fault: Fault;
  /** The affected nodes. */
  readonly nodes: readonly NodeId[];
}

/**
 * Picks a fault for every node outside the healthy set: kill, pause or partition. The partitioned nodes either form one
 * group or are all isolated. Byzantine nodes usually keep running, so that they can obstruct the healthy nodes.
 */
export function pickFaults(
  { nodes, kinds, byzantine = [] }: Candidates,
  healthy: readonly NodeId[],
  random: Random,
): readonly LivenessFault[] {
  const possible = faultKinds.filter((kind) => kinds.has(kind));
  if (possible.length === 0) return [];
  const running = byzantine.filter(() => random.chance(0.75));
  const drawn = others(nodes, [...healthy, ...running]).map((node) => ({ node, kind: random.pick(possible) }));
  const together = random.chance(0.5);
  return possible.flatMap((kind): LivenessFault[] => {
    const targets = drawn.filter((one) => one.kind === kind).map(({ node }) => node);
    if (targets.length === 0) return [];
    if (kind !== 'partition') return [{ fault: { kind, nodes: targets }, nodes: targets }];
    return [{ fault: { kind, cut: cutOff(nodes, targets, together) }, nodes: targets }];
  });
}

export const cutOff = (nodes: readonly NodeId[], targets: readonly NodeId[], together: boolean): readonly Link[] =>
  between([...(together ? [targets] : targets.map((node) => [node])), others(nodes, targets)]);
