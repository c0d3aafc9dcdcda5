/**
 * One stage of the liveness phase, which checks that a system makes progress. A set of nodes that is enough for progress
 * stays healthy, and the others are disabled for the whole stage. The guaranteed operations must then succeed before a
 * deadline. TigerBeetle's simulator, the VOPR, has the same two phases: first safety under faults, then liveness of a core.
 *
 * The deadline is the recovery time plus several operation timeouts, because clients issue operations at their own pace.
 * The stage ends as soon as everything has succeeded, usually after a second or two; only a failure takes the full time.
 * A rare operation may be tried only once before the deadline, and fail because of a conflict. The deadline is
 * therefore extended while only a few operations have failed.
 *
 * This class has the mechanism. The recovery time and the rules come from a claim (claimed-liveness.ts), or from
 * `--recovery-time` (given-liveness.ts).
 */
import { type HistoryEvent, effectsOf } from 'knossos-ts';
import type { NodeId } from '../../../core/ids.ts';
import { type Duration, type Instant, inSeconds, nanoseconds, plus, seconds, since } from '../../../core/time.ts';
import type { Cluster, World } from '../../../environments/environment.ts';
import type { Faults } from '../../../environments/faults.ts';
import { keepsMajorities } from '../../../nemesis/bounds.ts';
import type { Claim } from '../../../protocol/claim.ts';
import type { Call } from '../../../protocol/client.ts';
import type { Outcome } from '../../../protocol/outcomes.ts';
import { exemptions } from '../../../report/checks.ts';
import { byzantineNodes } from '../../plan/byzantine.ts';
import { type Test, progressClaimsOf } from '../../plan/plan.ts';
import { type Mark, type MarkOf, tourVariant } from '../../history/marks.ts';
import type { Ruling } from '../../plan/recovery-policy.ts';
import type { LivenessPlan } from '../../plan/script.ts';
import { isLivenessClaimed } from '../../plan/script-progress.ts';
import { toMark } from '../event-recorder.ts';
import type { FaultInjector } from '../fault-injector.ts';
import { healAndMark, injectAndMark } from '../inject-and-mark.ts';
import type { EndedOperation, Operations } from '../operations.ts';
import type { Rulings } from '../rulings.ts';
import type { LivenessProgress } from '../step-budget.ts';
import { type LivenessFault, faultKinds } from './healthy-nodes.ts';

export interface LivenessOptions {
  readonly test: Test;
  readonly nodes: readonly NodeId[];
  readonly faults: Pick<Faults, 'inject' | 'heal'>;
  readonly injector: Pick<FaultInjector, 'active' | 'stop' | 'unhealed' | 'removals'>;
  readonly world: Pick<World, 'now' | 'after'>;
  readonly cluster: Pick<Cluster, 'findings' | 'store' | 'simulation' | 'virtualTime'>;
  readonly clients: Pick<Operations, 'pauseClients' | 'sendCall'>;
  readonly rulings: Pick<Rulings, 'on' | 'facts'>;
  /** The history before the phase. */
  readonly events: readonly HistoryEvent[];
  readonly mark: (mark: Mark) => void;
  /** Receives the finding of a stall. Default: `mark`. */
  readonly onStall?: (finding: MarkOf<'finding'>) => void;
  /**
   * The stage number within the tour (see tour.ts), starting at 1. Undefined for the initial stage, before the tour.
   */
  readonly stage?: number;
}

/** `stuck` means that the earlier faults did not heal in time. */
export type LivenessState = 'running' | 'done' | 'stuck';

/** A function that must succeed at least once during the phase. */
export interface Requirement {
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
/** The recovery time to assume if none is claimed. */
const defaultRecovery = seconds(30);
/** The number of operations that may time out at a client before one succeeds. */
export const maxTimeouts = 12;
/**
 * The minimum number of failed calls for a finding. Even a correct system may fail a few, for example because of a
 * conflict.
 */
export const minTries = 3;
/** A stage is extended until it has had this many deadlines. */
const maxPeriods = 5;

export abstract class Liveness {
  readonly plan: LivenessPlan;
  protected readonly options: LivenessOptions;
  protected readonly requirements: readonly Requirement[];
  protected readonly ruling: Ruling;
  protected readonly recoveryTime: Duration;
  protected periods = 1;
  readonly #faults: readonly (LivenessFault & { readonly id: number })[];
  readonly #startedAt: Instant;
  readonly #stepsBefore: number;
  #deadline: Instant;
  /** When the faults of this stage became the only active faults. Null until then. */
  #settledAt: Instant | null = null;
  #failedHeals = 0;

  /** `claims` say which sets of nodes must make progress. An edited script may have another set. */
  constructor(options: LivenessOptions, plan: LivenessPlan, claims: readonly Claim[]) {
    const { test, nodes, rulings } = options;
    this.options = options;
    this.plan = plan;
    this.#startedAt = options.world.now();
    this.#stepsBefore = options.cluster.virtualTime?.trace().events ?? 0;
    const isHonest = !byzantineNodes(test).some((node) => plan.healthy.includes(node));
    this.ruling =
      !this.isScript || (isHonest && isLivenessClaimed(plan, claims, nodes))
        ? rulings.on('progress')
        : { mode: 'noted', why: 'unclaimed-nodes', within: undefined };
    this.recoveryTime = this.ruling.within ?? defaultRecovery;
    this.#deadline = plus(options.world.now(), prepareLimit);
    this.requirements = plan.required.map(({ node, f }) => ({ node, f, met: false, failedOn: [], lastError: '' }));
    const firstId = firstFaultId + (options.stage ?? 0) * faultKinds.length;
    this.#faults = plan.faults.map((one, index) => ({ ...one, id: firstId + index }));
  }

  /** How long the stage may last beyond the recovery time, in nanoseconds. */
  protected abstract get grace(): number;
  /** The time by which the deadline is extended if too few calls have failed. */
  protected abstract get extension(): Duration;
  /** How long the clients go on without faults after the stage. */
  protected abstract get quietTime(): Duration;
  /** Counts an operation that started at a healthy node after the stage had settled. */
  protected abstract count(operation: EndedOperation, isWithinRecovery: boolean): void;
  /** Counts the failed calls that speak for a stall. */
  protected abstract countTries(requirement: Pick<Requirement, 'failedOn'>): number;
  /** Called on each tick once the stage has settled. Returns whether everything that is required has succeeded. */
  protected abstract poll(settledAt: Instant): boolean;
  protected abstract needsMoreTries(): boolean;
  /** Writes to the history what had not succeeded by the last deadline. */
  protected abstract report(): void;

  /**
   * Disables the nodes outside the healthy set, and heals all other faults. Normally the nodes are disabled first, so
   * that the cluster gets no chance to recover. Healing comes first in two cases:
   * - A claim limits how many nodes may be down. The old and new faults together could exceed that limit.
   * - A membership fault is active. Undoing it needs a majority.
   */
  start(): void {
    const { injector, test } = this.options;
    const isLimited = progressClaimsOf(test).some(({ assumes }) => assumes.maxDown !== undefined);
    const settled = (): void => {
      this.#settledAt = this.options.world.now();
      this.#deadline = plus(this.#settledAt, this.limit);
    };
    if (isLimited || injector.active.some(({ fault }) => fault.kind === 'membership'))
      return injector.stop(() => this.#inject(settled));
    const both = countdown(2, settled);
    this.#inject(both);
    injector.stop(both);
  }

  ended(operation: EndedOperation): void {
    const { home, call, invokedAt, outcome } = operation;
    if (this.#settledAt === null || invokedAt < this.#settledAt || !this.plan.healthy.includes(home)) return;
    if (call.f === 'txn' && !committedWrite(call, outcome)) return;
    this.count(operation, invokedAt < this.#settledAt + this.recoveryTime);
  }

  /** The number of faults that have ended without a confirmed healing. Includes the faults of earlier stages. */
  get unhealed(): number {
    return this.options.injector.unhealed + this.#failedHeals;
  }

  get isSettled(): boolean {
    return this.#settledAt !== null;
  }

  get hasServed(): boolean {
    return this.unhealed === 0 && this.requirements.every(({ met }) => met);
  }

  /**
   * Whether some unmet requirement already has enough failed calls for a finding. A call may still succeed before the
   * deadline and meet the requirement.
   */
  get hasFailed(): boolean {
    return this.requirements.some((one) => !one.met && this.countTries(one) >= minTries);
  }

  get progress(): LivenessProgress {
    return { elapsed: since(this.#startedAt, this.options.world.now()), stepsBefore: this.#stepsBefore };
  }

  /** Extends the deadline by the time for which the harness was stalled. */
  extend(by: Duration): void {
    this.#deadline = plus(this.#deadline, by);
  }

  /**
   * Polls the state of the stage. If the system made no progress, that is written to the journal before this returns
   * `done`.
   */
  state(interrupted: boolean): LivenessState {
    const { test, world, injector, cluster, mark } = this.options;
    const isBrief = test.plan.fullStallTime !== undefined;
    const late = world.now() >= this.#deadline || (isBrief && this.hasFailed);
    if (this.#settledAt === null) return late ? 'stuck' : 'running';
    if (injector.unhealed > 0) {
      // A fault that did not heal may affect a healthy node.
      mark(toMark({ kind: 'skipped-liveness', because: 'unhealed-fault' }));
      return 'done';
    }
    if (interrupted || !this.#keepsMajority || this.poll(this.#settledAt)) return 'done';
    if (!late) return 'running';
    // Report no stall if a healthy node has failed to restart. A later phase reports the failed restart instead.
    const recovering = cluster.store?.recoveringNodes() ?? [];
    const failing = recovering.filter((one) => one.kind === 'pending-restart' || one.exits > 0);
    if (failing.some(({ node }) => this.plan.healthy.some((one) => one === node))) return 'done';
    if (!this.hasServed && this.periods < maxPeriods && this.needsMoreTries()) {
      this.periods++;
      this.extend(this.extension);
      return 'running';
    }
    this.report();
    return 'done';
  }

  /** Heals the disabled nodes. Waits for the environment's responses, then for `quietTime`, and then calls `done`. */
  heal(done: () => void): void {
    const answered = countdown(this.#faults.length, () => void this.options.world.after(this.quietTime, done));
    for (const fault of this.#faults)
      healAndMark(this.options, fault, (isHealed) => {
        if (!isHealed) this.#failedHeals++;
        answered();
      });
  }

  protected get isScript(): boolean {
    return this.options.test.plan.pattern.kind === 'script';
  }

  /** The time from the settling of the stage to its first deadline. */
  protected get limit(): Duration {
    return nanoseconds(this.recoveryTime + this.grace);
  }

  protected get waited(): Duration {
    return nanoseconds(this.limit + (this.periods - 1) * this.extension);
  }

  /** Counts the operation for the requirements of its function and its node. A failure counts only with `countsFailure`. */
  protected tally({ home, node = home, call, outcome }: EndedOperation, countsFailure: boolean): void {
    for (const requirement of this.requirements) {
      if (requirement.f !== call.f || (requirement.node !== null && requirement.node !== home)) continue;
      if (outcome.type === 'ok') requirement.met = true;
      else if (countsFailure) {
        requirement.failedOn.push(home);
        // A client may have tried a disabled node last. That node's error does not explain the stall.
        if (this.plan.healthy.includes(node) || requirement.lastError === '')
          requirement.lastError = outcome.error.text;
      }
    }
  }

  /** Reports requirements whose calls have failed often enough: as a finding if the check is enforced, or else as a note. */
  protected reportFailed(failed: readonly Requirement[], healthy: string): void {
    const { mark, onStall = mark, world } = this.options;
    const { mode, why } = this.ruling;
    const caveat = mode === 'enforced' ? '' : `, but ${exemptions[why]}`;
    const text = `${this.#describeWait(healthy)}, these operations never succeeded: ${formatRequirements(failed)}${caveat}. Last error: ${withPeriod(failed[0]?.lastError ?? '')}`;
    const nodes = this.plan.healthy.filter((node) => failed.some((one) => one.node === node));
    if (mode === 'enforced') onStall({ mark: 'finding', kind: 'liveness', node: '', at: world.now(), text, nodes });
    else mark(toMark({ kind: 'undecided-liveness', text }));
  }

  /** Notes the requirements that had too few calls for a verdict. `problem` is a clause that says so. */
  protected reportUntried(untried: readonly Requirement[], healthy: string, problem: string): void {
    const text = `${this.#describeWait(healthy)}, ${problem}: ${formatRequirements(untried)}.`;
    this.options.mark(toMark({ kind: 'undecided-liveness', text }));
  }

  /** Returns the clause for operations with too few calls. `where` starts with a space, or is empty. */
  protected describeRareCalls(where: string): string {
    const rarely = `tried these operations fewer than ${minTries} times${where}`;
    return this.isScript ? `the script ${rarely} after the recovery time` : `the clients ${rarely}`;
  }

  #describeWait(healthy: string): string {
    return `With ${healthy} healthy for ${Number(inSeconds(this.waited).toPrecision(3))} s`;
  }

  #inject(done: () => void): void {
    const answered = countdown(this.#faults.length, done);
    for (const { id, fault, nodes } of this.#faults) {
      const label =
        this.options.stage === undefined
          ? { variant: fault.kind, targets: `${nodes.join(' ')} for good` }
          : { variant: tourVariant, targets: `${nodes.join(' ')} (primary) | ${this.plan.healthy.join(' ')}` };
      injectAndMark(this.options, { id, nemesis: 'liveness', ...label, nodes, fault }, answered);
    }
  }

  /** Whether the healthy nodes are still a majority if the nodes that did not rejoin count as down. */
  get #keepsMajority(): boolean {
    const { injector, nodes } = this.options;
    const faults = [...injector.removals, ...this.#faults.map(({ fault }) => fault)];
    return injector.removals.length === 0 || keepsMajorities(faults, nodes, []);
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
