/**
 * The liveness phase: checks that a system makes progress, not only that it does nothing wrong. A set of nodes with which a
 * claim promises progress stays healthy; the others are broken until the end. The promised operations must then succeed,
 * for clients at every healthy node, before a deadline. TigerBeetle's simulator VOPR has the same two phases: first safety
 * under faults, then liveness of a core.
 *
 * The deadline is the recovery time of the claim plus twelve operation timeouts, because clients call at their own pace.
 * The phase ends as soon as everything has succeeded, usually after a second or two; only a failure takes the whole time.
 * If no recovery time is promised, or the network is too bad for progress, missing operations make the run inconclusive
 * and are not a finding.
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

interface Demand {
  /** Null: any healthy node will do. */
  readonly node: NodeId | null;
  readonly f: string;
  met: boolean;
  /** Operations that began in the phase and did not succeed. */
  tried: number;
  lastError: string;
}

/** The ids of the schedule's faults begin at 1. */
const firstFault = 1_000_001;
const prepareLimit = seconds(60);
const quiet = milliseconds(1500);
/** Shorter where strikes say that the system is fast. */
const quietTime = ({ strikes }: RunPlan): Duration => Math.min(quiet, 2 * (strikes ?? quiet)) as Duration;

/** If no recovery time is promised. */
const unpromisedLimit = seconds(30);
/** A client may have to give up this many operations first. */
const operationsGivenUp = 12;

const limitOf = (recovery: Recovery, operationTimeout: Duration): Duration =>
  nanoseconds(
    (recovery.kind === 'promised' ? recovery.within : unpromisedLimit) + operationsGivenUp * operationTimeout,
  );

export class Liveness {
  readonly #plan: LivenessPlan;
  readonly #healthy: readonly NodeId[];
  readonly #demands: readonly Demand[];
  readonly #broken: readonly (Breakage & { readonly id: number })[];
  readonly #recovery: Recovery;
  readonly #limit: Duration;
  #deadline: Instant;
  /** The time from which only the permanent faults are active; null before. */
  #aloneSince: Instant | null = null;

  /** Null if the plan has no liveness phase, or no claim promises progress. */
  static of(plan: LivenessPlan): Liveness | null {
    if (!plan.test.plan.liveness) return null;
    const random = seeded(plan.test.plan.seed).fork('liveness');
    const candidates = candidatesOf(plan);
    const healthy = drawHealthy(candidates, random);
    if (healthy !== null) return new Liveness(plan, healthy, drawBreakage(candidates, healthy.nodes, random));
    plan.mark({ mark: 'note', text: 'No claim promises progress, so there was no liveness phase.' });
    return null;
  }

  private constructor(plan: LivenessPlan, { nodes, promised }: HealthySet, breakage: readonly Breakage[]) {
    const { concurrency, operationTimeout } = plan.test.plan;
    this.#plan = plan;
    this.#healthy = nodes;
    this.#recovery = recoveryOf(plan.test);
    this.#limit = limitOf(this.#recovery, operationTimeout);
    this.#deadline = plus(plan.world.now(), prepareLimit);
    // Each node has its own clients only if they are spread evenly. Otherwise any healthy node may serve.
    const places = concurrency % plan.nodes.length === 0 ? nodes : [null];
    this.#demands = places.flatMap((node) =>
      promised.map((f): Demand => ({ node, f, met: false, tried: 0, lastError: '' })),
    );
    this.#broken = breakage.map((one, index) => ({ ...one, id: firstFault + index }));
  }

  /**
   * Breaks the other nodes until the end, and heals all other faults. Breaks them first, so that the cluster has no moment
   * to recover, except when that could go beyond the claims: undoing a membership change needs a majority, and a claim may
   * limit how many nodes are down.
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

  /** Moves the deadline by a time in which the harness itself stood still. */
  extend(by: Duration): void {
    this.#deadline = plus(this.#deadline, by);
  }

  /** Call it regularly. `stuck`: the faults did not heal in time. Writes failures into the journal before `over`. */
  state(interrupted: boolean): 'going on' | 'over' | 'stuck' {
    const late = this.#plan.world.now() >= this.#deadline;
    if (this.#aloneSince === null) return late ? 'stuck' : 'going on';
    if (this.#plan.breaking.unhealed > 0) return this.#excuse();
    if (interrupted || this.#demands.every(({ met }) => met)) return 'over';
    if (late) this.#complain();
    return late ? 'over' : 'going on';
  }

  /**
   * Heals the broken nodes. Calls `done` after every fault has answered and a quiet period has passed: if faults overlap all
   * the time, it is the only period in which operations can succeed outside of faults.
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

  /** A fault that did not heal may affect a healthy node, so no progress can be required. */
  #excuse(): 'over' {
    const text = 'Not every fault was healed, so the healthy nodes were not required to make progress.';
    this.#plan.mark({ mark: 'note', text });
    return 'over';
  }

  /** A promised operation that was tried and never succeeded is a finding. One that no client tried is only a note. */
  #complain(): void {
    const { mark, world } = this.#plan;
    const missing = this.#demands.filter(({ met }) => !met);
    const failed = missing.filter(({ tried }) => tried > 0);
    const untried = missing.filter(({ tried }) => tried === 0);
    const alone = `With only ${this.#healthy.join(', ')} healthy for ${inSeconds(this.#limit)} s`;
    if (failed.length > 0) {
      const recovery = this.#recovery;
      const excuse = recovery.kind === 'promised' ? '' : `, but ${recovery.why}`;
      const text = `${alone}, these never succeeded: ${placesOf(failed)}${excuse}. The last error: ${sentence(failed[0]?.lastError ?? '')}`;
      if (recovery.kind === 'promised') mark({ mark: 'finding', kind: 'liveness', node: '', at: world.now(), text });
      else mark({ mark: 'note', text });
    }
    if (untried.length > 0) mark({ mark: 'note', text: `${alone}, no client tried: ${placesOf(untried)}.` });
  }
}

/** Only committed writes count: a transaction that only reads or is refused may need fewer nodes. */
const changesSomething = ({ f, key, value }: Call, { type, ...rest }: Outcome): boolean =>
  writtenBy({ f, key, type, input: value, output: 'value' in rest ? rest.value : null }).length > 0;

const candidatesOf = ({ test, nodes }: LivenessPlan): Candidates => ({
  claims: claimsOf(test),
  functions: test.workload.functions(test.plan.workloadOptions),
  nodes,
  kinds: new Set(test.selections.flatMap(({ nemesis }) => nemesis.needs)),
});

/** Adds the full stop that errors of systems may lack. */
const sentence = (text: string): string => (text.endsWith('.') ? text : `${text}.`);

const placesOf = (demands: readonly Demand[]): string =>
  demands.map(({ node, f }) => (node === null ? f : `${f} at ${node}`)).join(', ');

/** Returns a function that calls `done` on its last of `count` calls. Calls `done` at once if `count` is 0. */
function countdown(count: number, done: () => void): () => void {
  if (count === 0) done();
  let left = count;
  return () => {
    if (--left === 0) done();
  };
}
