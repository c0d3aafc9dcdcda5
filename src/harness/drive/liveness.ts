/**
 * The liveness phase, which checks that a system makes progress. It keeps a set of nodes healthy for which a claim
 * guarantees progress, and disables the other nodes for the whole phase. The guaranteed operations must then succeed on
 * every healthy node before a deadline. TigerBeetle's simulator, the VOPR, has the same two phases: first safety under
 * faults, then liveness of a core.
 *
 * The deadline is the claimed recovery time plus twelve operation timeouts, because clients issue operations at their
 * own pace. The phase ends as soon as everything has succeeded, usually after a second or two; only a failure takes the
 * full time. If no recovery time is claimed, or the network is too unreliable for progress, a lack of progress makes
 * the run inconclusive and is not a finding.
 */
import type { NodeId } from '../../core/ids.ts';
import { seeded } from '../../core/random.ts';
import type { Duration, Instant } from '../../core/time.ts';
import { inSeconds, milliseconds, nanoseconds, plus, seconds } from '../../core/time.ts';
import type { World } from '../../environments/environment.ts';
import type { Faults } from '../../environments/faults.ts';
import type { Call } from '../../protocol/client.ts';
import type { Outcome } from '../../protocol/outcomes.ts';
import type { Breaking } from './breaking.ts';
import { type Breakage, type Candidates, type HealthySet, drawBreakage, drawHealthy } from './healthy-set.ts';
import type { Mark } from '../results/marks.ts';
import { writtenBy } from '../judge/observed.ts';
import type { EndedOperation } from './operations.ts';
import { type RunPlan, type Test, claimsOf } from '../plan/plan.ts';
import { type Recovery, recoveryOf } from './recovery.ts';

export interface LivenessPlan {
  readonly test: Test;
  readonly nodes: readonly NodeId[];
  readonly faults: Pick<Faults, 'inject' | 'heal'>;
  readonly breaking: Pick<Breaking, 'active' | 'stop' | 'unhealed'>;
  readonly world: Pick<World, 'now' | 'after'>;
  readonly mark: (mark: Mark) => void;
}

/** A function that must succeed at least once during the phase. */
interface Demand {
  /** The node whose clients must succeed. Null if any healthy node will do. */
  readonly node: NodeId | null;
  readonly f: string;
  met: boolean;
  /** The number of operations that started in this phase and did not succeed. */
  tried: number;
  lastError: string;
}

/** Far above the IDs of scheduled faults, which start at 1. */
const firstFault = 1_000_001;
const prepareLimit = seconds(60);
const quiet = milliseconds(1500);
/** The fault-free period after the phase. It is shorter if `--fault-bursts` indicates that the system is fast. */
const quietTime = ({ strikes }: RunPlan): Duration => Math.min(quiet, 2 * (strikes ?? quiet)) as Duration;

/** The recovery time to assume if none is claimed. */
const unpromisedLimit = seconds(30);
/** The number of operations that may time out at a client before one succeeds. */
const operationsGivenUp = 12;

const limitOf = (recovery: Recovery, operationTimeout: Duration): Duration =>
  nanoseconds(
    (recovery.kind === 'guaranteed' ? recovery.within : unpromisedLimit) + operationsGivenUp * operationTimeout,
  );

export class Liveness {
  readonly #plan: LivenessPlan;
  readonly #healthy: readonly NodeId[];
  readonly #demands: readonly Demand[];
  readonly #broken: readonly (Breakage & { readonly id: number })[];
  readonly #recovery: Recovery;
  readonly #limit: Duration;
  #deadline: Instant;
  /** The time since which only the faults of this phase are active. Null until then. */
  #aloneSince: Instant | null = null;

  /** Returns null if the plan has no liveness phase, or if no claim guarantees progress. */
  static of(plan: LivenessPlan): Liveness | null {
    if (!plan.test.plan.liveness) return null;
    const random = seeded(plan.test.plan.seed).fork('liveness');
    const candidates = candidatesOf(plan);
    const healthy = drawHealthy(candidates, random);
    if (healthy !== null) return new Liveness(plan, healthy, drawBreakage(candidates, healthy.nodes, random));
    plan.mark({ mark: 'note', text: 'The liveness phase was skipped because no claim guarantees progress.' });
    return null;
  }

  private constructor(plan: LivenessPlan, { nodes, promised }: HealthySet, breakage: readonly Breakage[]) {
    const { concurrency, operationTimeout } = plan.test.plan;
    this.#plan = plan;
    this.#healthy = nodes;
    this.#recovery = recoveryOf(plan.test);
    this.#limit = limitOf(this.#recovery, operationTimeout);
    this.#deadline = plus(plan.world.now(), prepareLimit);
    // Clients stay with one node only if they divide evenly among the nodes. Otherwise any healthy node may serve.
    const places = concurrency % plan.nodes.length === 0 ? nodes : [null];
    this.#demands = places.flatMap((node) =>
      promised.map((f): Demand => ({ node, f, met: false, tried: 0, lastError: '' })),
    );
    this.#broken = breakage.map((one, index) => ({ ...one, id: firstFault + index }));
  }

  /**
   * Disables the nodes outside the healthy set and heals all other faults. Normally it disables them first, so that the
   * cluster gets no chance to recover. It heals first if the overlap could exceed the claims' assumptions: undoing a
   * membership change needs a majority, and a claim may limit how many nodes are down.
   */
  begin(): void {
    const { breaking, test } = this.#plan;
    const isLimited = claimsOf(test).some(({ assumes }) => assumes.maxDown !== undefined);
    const settled = (): void => {
      this.#aloneSince = this.#plan.world.now();
      this.#deadline = plus(this.#aloneSince, this.#limit);
    };
    if (isLimited || breaking.active.some(({ fault }) => fault.kind === 'membership'))
      return breaking.stop(() => this.#break(settled));
    const both = countdown(2, settled);
    this.#break(both);
    breaking.stop(both);
  }

  ended({ home, call, invokedAt, outcome }: EndedOperation): void {
    if (this.#aloneSince === null || invokedAt < this.#aloneSince || !this.#healthy.includes(home)) return;
    if (call.f === 'txn' && !changesSomething(call, outcome)) return;
    for (const demand of this.#demands) {
      if (demand.f !== call.f || (demand.node !== null && demand.node !== home)) continue;
      if (outcome.type === 'ok') demand.met = true;
      else {
        demand.tried++;
        demand.lastError = outcome.error.text;
      }
    }
  }

  /** Extends the deadline by the time for which the harness was stalled. */
  extend(by: Duration): void {
    this.#deadline = plus(this.#deadline, by);
  }

  /**
   * Polls the state of the phase. `stuck` means that the earlier faults did not heal in time. A lack of progress is
   * written to the journal before `done` is returned.
   */
  state(interrupted: boolean): 'running' | 'done' | 'stuck' {
    const late = this.#plan.world.now() >= this.#deadline;
    if (this.#aloneSince === null) return late ? 'stuck' : 'running';
    if (this.#plan.breaking.unhealed > 0) return this.#excuse();
    if (interrupted || this.#demands.every(({ met }) => met)) return 'done';
    if (late) this.#complain();
    return late ? 'done' : 'running';
  }

  /**
   * Heals the disabled nodes. Calls `done` after the environment has responded for every fault and a quiet period has
   * passed. If faults overlap throughout the run, that period is the only chance for operations to succeed without a
   * fault.
   */
  heal(done: () => void): void {
    const { faults, mark, test, world } = this.#plan;
    const answered = countdown(this.#broken.length, () => void world.after(quietTime(test.plan), done));
    for (const { id, fault } of this.#broken) {
      mark({ mark: 'end', id, kind: fault.kind });
      faults.heal(id, (answer) => {
        mark({ mark: 'ended', id, kind: fault.kind, held: answer.ok, text: answer.ok ? answer.value : answer.error });
        answered();
      });
    }
  }

  #break(done: () => void): void {
    const { faults, mark } = this.#plan;
    const answered = countdown(this.#broken.length, done);
    for (const { id, fault, nodes } of this.#broken) {
      const targets = `${nodes.join(' ')} for good`;
      mark({ mark: 'begin', id, nemesis: 'liveness', variant: fault.kind, targets, nodes, fault });
      faults.inject(id, fault, (answer) => {
        mark({ mark: 'begun', id, kind: fault.kind, held: answer.ok, text: answer.ok ? answer.value : answer.error });
        answered();
      });
    }
  }

  /** Skips the check, because a fault that did not heal may affect a healthy node. */
  #excuse(): 'done' {
    const text = 'Not every fault was healed, so the healthy nodes were not required to make progress.';
    this.#plan.mark({ mark: 'note', text });
    return 'done';
  }

  /**
   * Records a finding for guaranteed operations that were tried and never succeeded, and a note for any that no client
   * tried.
   */
  #complain(): void {
    const { mark, world } = this.#plan;
    const missing = this.#demands.filter(({ met }) => !met);
    const failed = missing.filter(({ tried }) => tried > 0);
    const untried = missing.filter(({ tried }) => tried === 0);
    const alone = `With only ${this.#healthy.join(', ')} healthy for ${inSeconds(this.#limit)} s`;
    if (failed.length > 0) {
      const recovery = this.#recovery;
      const excuse = recovery.kind === 'guaranteed' ? '' : `, but ${recovery.why}`;
      const text = `${alone}, these operations never succeeded: ${placesOf(failed)}${excuse}. Last error: ${sentence(failed[0]?.lastError ?? '')}`;
      if (recovery.kind === 'guaranteed') mark({ mark: 'finding', kind: 'liveness', node: '', at: world.now(), text });
      else mark({ mark: 'note', text });
    }
    if (untried.length > 0)
      mark({ mark: 'note', text: `${alone}, no client tried these operations: ${placesOf(untried)}.` });
  }
}

/**
 * Whether a transaction committed a write. Read-only and aborted transactions may need fewer nodes, so they do not
 * count.
 */
const changesSomething = ({ f, key, value }: Call, { type, ...rest }: Outcome): boolean =>
  writtenBy({ f, key, type, input: value, output: 'value' in rest ? rest.value : null }).length > 0;

const candidatesOf = ({ test, nodes }: LivenessPlan): Candidates => ({
  claims: claimsOf(test),
  functions: test.workload.functions(test.plan.workloadOptions),
  nodes,
  kinds: new Set(test.selections.flatMap(({ nemesis }) => nemesis.needs)),
});

/** Adds a final period, which a system's error message may lack. */
const sentence = (text: string): string => (text.endsWith('.') ? text : `${text}.`);

const placesOf = (demands: readonly Demand[]): string =>
  demands.map(({ node, f }) => (node === null ? f : `${f} at ${node}`)).join(', ');

/** Returns a function that calls `done` on its `count`-th call. Calls `done` immediately if `count` is 0. */
function countdown(count: number, done: () => void): () => void {
  if (count === 0) done();
  let left = count;
  return () => {
    if (--left === 0) done();
  };
}
