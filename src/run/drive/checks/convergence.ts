/**
 * The last phase of a run: checks that the replicas converge. It compares every key that was ever used across all
 * nodes, until they agree or the deadline passes. Divergence is a finding if a claim guarantees agreement; otherwise it
 * is only a statistic in the report. If a store's definition sets `converges`, its replicas must agree within
 * `convergenceBound`.
 */
import type { Observation, ObservationOf } from '../../../core/observed/observations.ts';
import { CatchingUp, dissentingReplicas } from 'knossos-ts';
import { groupBy } from '../../../core/group-by.ts';
import type { NodeId } from '../../../core/ids.ts';
import { type Json, sameJson } from '../../../core/json.ts';
import {
  type Duration,
  type Instant,
  inSeconds,
  plus,
  type Cancel,
  milliseconds,
  nanoseconds,
  seconds,
} from '../../../core/time.ts';
import type { World } from '../../../environments/environment.ts';
import type { Faults } from '../../../environments/faults.ts';
import { formatElapsed } from '../../../core/time-format.ts';
import { joinNames, pluralize } from '../../../core/format.ts';
import { others } from '../../../nemesis/grudge.ts';
import { type Test, isSimulatedStore } from '../../plan/plan.ts';
import type { Mark, MarkOf } from '../../history/marks.ts';
import { agreesWithin, decidesEventual } from '../../plan/convergence-wait.ts';
import { longWaitPause } from '../../../generators/settled-reads.ts';
import { capabilitiesOf } from '../../../protocol/system-capabilities.ts';
import { type Ruling, declares } from '../../plan/recovery-policy.ts';

export interface ConvergenceCheckOptions extends Pick<PollOptions, 'kept'> {
  readonly test: Test;
  readonly nodes: readonly NodeId[];
  readonly keys: readonly string[];
  readonly world: Pick<World, 'now' | 'after'>;
  readonly faults: Pick<Faults, 'peek'>;
  /** Appends a mark to the history and returns its time. */
  readonly mark: (mark: Mark) => Instant;
  readonly ruling: Ruling;
  /** Called when all nodes agree. */
  readonly done: () => void;
}

/** The check of `converges` stops waiting for a node that has not answered in this many passes over the replicas. */
const maxSilentPasses = 5;

/** A replica that keeps receiving new values gets twice its bound to catch up, and at least this long. */
const minCatchUpTime = seconds(300);

export class ConvergenceCheck {
  /** How long the replicas may differ before they count as diverged. Null if they are compared only briefly. */
  readonly bound: Duration | null;
  readonly #options: ConvergenceCheckOptions;
  readonly #poller: ReplicaPoller;
  readonly #startedAt: Instant;
  /** The time for which the replicas of a store may differ on a key. Null if they need not converge. */
  readonly #maxDifferingTime: Duration | null;
  /**
   * The keys that differed in the last pass. `lasted` is how long the key has differed without interruption. Only a
   * lasting difference shows that a replica is stuck, because an indeterminate write may take effect at any time.
   */
  #differences: readonly (Difference & { readonly since: Instant; readonly lasted: number })[] = [];
  /** The nodes that have failed at least one peek in every pass. */
  #silent: readonly NodeId[];
  #passes = 0;
  #hasValues = false;

  constructor(options: ConvergenceCheckOptions) {
    this.#options = options;
    const { test, world } = options;
    const needsOwner = capabilitiesOf(test.system).mayHideShards;
    const { mode, within: limit = seconds(0) } = options.ruling;
    const isDeclared = mode === 'enforced' && declares(test, 'converges');
    this.bound = isDeclared || decidesEventual(test) ? limit : null;
    this.#maxDifferingTime = isDeclared ? limit : null;
    const until = plus(world.now(), nanoseconds(Math.max(minCatchUpTime, 2 * limit)));
    const due = this.bound === null ? undefined : plus(world.now(), this.bound);
    this.#startedAt = world.now();
    this.#silent = options.nodes;
    const onPass = (answers: ReadonlyMap<NodeId, Values>): void => {
      this.#passes++;
      this.#hasValues ||= [...answers.values()].some((values) => Object.keys(values).length > 0);
      this.#silent = others(this.#silent, [...answers.keys()]);
      const earlier = new Map(this.#differences.map((one) => [one.key, one]));
      const current = findDifferences(answers).map((one) => {
        const since = earlier.get(one.key)?.since ?? world.now();
        earlier.delete(one.key);
        return { ...one, since, lasted: world.now() - since };
      });
      // Keep an earlier difference if one of its nodes did not answer in this pass. That node may still disagree.
      const unconfirmed = [...earlier.values()].filter(({ held }) => held.some(({ replica }) => !answers.has(replica)));
      this.#differences = [...current, ...unconfirmed];
    };
    this.#poller = pollReplicas({
      ...options,
      needsOwner,
      backoff: test.workload.peeks !== true,
      until,
      due,
      onPass,
      isSparing: isSimulatedStore(test),
    });
  }

  /** Whether to wait beyond the deadline of the phase, because a replica may still catch up. */
  get isCatchingUp(): boolean {
    const now = this.#options.world.now();
    const awaitsAnswers = this.#silent.length > 0 && this.#passes < maxSilentPasses;
    const mayBeStuck =
      (awaitsAnswers || this.#differences.length > 0) && now - this.#startedAt < 2 * (this.#maxDifferingTime ?? 0);
    return (mayBeStuck && this.#stuck.length === 0) || this.#poller.isCatchingUp(now);
  }

  /** Whether `peek` seems not to support the workload's sets or counters. The final reads then decide convergence. */
  get isUnsupported(): boolean {
    return this.#options.test.workload.settlement !== undefined && !this.#hasValues && this.#passes >= maxSilentPasses;
  }

  /** The mark for a wait that ended without agreement. It lets the history be checked without the plan. */
  get timeoutMark(): Mark {
    return { mark: 'unconverged', nodes: this.#options.nodes, bound: this.bound };
  }

  /** The nodes that differed from the others in the last pass, or have never answered. */
  get lateNodes(): readonly string[] {
    return [...listDissenters(this.#differences), ...this.#silent];
  }

  get #stuck(): readonly Difference[] {
    return this.#differences.filter(({ lasted }) => lasted >= (this.#maxDifferingTime ?? Infinity));
  }

  /** Describes how the replicas differed in the last pass. Null if they agreed, or if the run has no recovery time. */
  get difference(): ObservationOf<'differing-replicas'> | null {
    if (this.#options.test.plan.stallTime === undefined || this.#differences.length === 0) return null;
    const keys = this.#differences.map(({ key }) => key);
    const nodes = listDissenters(this.#differences);
    return { kind: 'differing-replicas', keys, nodes, waited: this.#options.world.now() - this.#startedAt };
  }

  /** Describes the divergence. Null if the nodes agree, agreement is not guaranteed, or a node did not respond. */
  get divergence(): { readonly text: string; readonly nodes?: readonly string[] } | null {
    const [first] = this.#stuck;
    if (first !== undefined) {
      const nodes = listDissenters(this.#stuck);
      const time = formatElapsed(this.#maxDifferingTime ?? 0);
      const held = first.held.map(({ replica, value }) => `${replica} holds ${abbreviate(value)}`);
      const keys = pluralize(this.#stuck.length, 'key');
      const text = `${joinNames(nodes)} still differed on ${keys} ${time} after the last operation: for ${first.key}, ${joinNames(held)}.`;
      return { text, nodes };
    }
    const { test, keys, ruling } = this.#options;
    const within = ruling.mode === 'enforced' ? agreesWithin(test, keys.length) : null;
    const difference = this.#poller.difference();
    if (within === null || difference === null || within > (this.bound ?? Infinity)) return null;
    const time = Number(inSeconds(within).toPrecision(3));
    return { text: `${time} s after the last operation, the nodes still differ: ${difference}.` };
  }

  /** Reports what could not be compared: keys for which no node reported a value, or nodes that never answered. */
  get omission(): Observation | null {
    const keys = this.#poller.unowned();
    const nodes = this.#silent;
    if (keys.length > 0) return { kind: 'unowned-keys', count: keys.length, example: String(keys[0]) };
    return this.#maxDifferingTime === null || nodes.length === 0 ? null : { kind: 'uncompared-replicas', nodes };
  }

  /** Extends the deadline by the time for which the harness was stalled. */
  extend(by: Duration): void {
    this.#poller.extend(by);
  }

  stop(): void {
    this.#poller.stop();
  }
}

/** The pause between two passes over the replicas. */
const pollInterval = milliseconds(200);
const backoffFactor = 1.3;
const maxBackoff = 10;
/** The number of keys that are requested concurrently. */
const batchSize = 200;

export interface PollOptions {
  readonly nodes: readonly NodeId[];
  readonly keys: readonly string[];
  readonly world: Pick<World, 'now' | 'after'>;
  readonly faults: Pick<Faults, 'peek'>;
  /**
   * The keys that must exist at the end. Polling continues while one of them is absent, because its value may still be
   * in transit between nodes. Default: none.
   */
  readonly kept?: readonly string[];
  /**
   * Decides how to treat a key when every node abstains, that is, declines to report a value. If true, the key counts
   * as unknown, and polling continues. By default, the key counts as absent.
   */
  readonly needsOwner?: boolean;
  /** Whether to increase the pause after every pass. */
  readonly backoff?: boolean;
  /**
   * If set, the poller saves reads until `due`. It first rereads only the keys that differed, and skips the full pass
   * over all keys if those are unchanged.
   */
  readonly isSparing?: boolean | undefined;
  /** When the replicas must agree. A pass starts at that time, so that no verdict rests on earlier values. */
  readonly due?: Instant | undefined;
  /** The hard deadline, which applies even if replicas are still catching up. */
  readonly until: Instant;
  /** Appends a mark to the history and returns its time. */
  readonly mark: (mark: Mark) => Instant;
  /** Called after each pass, with the values of the nodes that answered. */
  readonly onPass?: (answers: ReadonlyMap<NodeId, Values>) => void;
  /** Called when all nodes agree in two consecutive passes. That may never happen, so the caller needs a deadline. */
  readonly done: () => void;
}

type Values = MarkOf<'peek'>['values'];

export interface ReplicaPoller {
  /** Stops polling. No callback is called after this. */
  readonly stop: Cancel;
  /**
   * Whether to keep waiting, because some node has recently received a new value, or because the nodes differed in a
   * pass that started before `due`. False once `until` has passed.
   */
  readonly isCatchingUp: (now: Instant) => boolean;
  /** Describes a difference found in the last pass. Null if there was none, or if a node did not respond. */
  readonly difference: () => string | null;
  /** With `needsOwner`, returns the keys for which every node abstained in the last pass. */
  readonly unowned: () => readonly string[];
  /** Extends the deadline by the time for which the harness was stalled. */
  readonly extend: (by: Duration) => void;
}

/**
 * Reads every key from every node, in passes, until all nodes agree twice in a row. One pass is not enough, because an
 * indeterminate operation may still take effect. The values are written to the history and checked from there. A node
 * is left out of a pass if any of its reads failed.
 */
export function pollReplicas(options: PollOptions): ReplicaPoller {
  const { nodes, world, mark, done, backoff = false, kept = [] } = options;
  const catchingUp = new CatchingUp();
  let stopped = false;
  let waits = 0;
  let cancel: Cancel | null = null;
  let latest: ReadonlyMap<NodeId, Values> = new Map();
  const unowned = (): readonly string[] => {
    const all = [...latest.values()];
    return all.length < nodes.length ? [] : options.keys.filter((key) => all.every((one) => !Object.hasOwn(one, key)));
  };
  const startedAt = world.now();
  let { until, due = startedAt } = options;
  /** When the last finished pass started, and a difference that it found. */
  let latestAt: Instant = startedAt;
  let difference: string | null = null;
  const poll = (pass: number, previous: Values | null, passStart = world.now()): void =>
    readReplicas(options, (answers) => {
      if (stopped) return;
      latest = answers;
      latestAt = passStart;
      difference = describeDifference(answers);
      options.onPass?.(answers);
      for (const [node, values] of answers) {
        const time = mark({ mark: 'peek', round: pass, node, values });
        for (const [key, value] of Object.entries(values)) catchingUp.note({ replica: node, key, value, time });
      }
      const isAgreed = answers.size > 0 && answers.size === nodes.length && difference === null;
      const agreed = isAgreed ? Object.fromEntries([...answers.values()].flatMap(Object.entries<Json>)) : null;
      const isComplete = agreed !== null && unowned().length === 0 && kept.every((key) => agreed[key] !== null);
      if (isComplete && previous !== null && sameJson(agreed, previous)) return done();
      wait(passStart, isComplete, () => poll(pass + 1, agreed));
    });
  const wait = (passStart: Instant, isComplete: boolean, next: () => void): void => {
    const factor = backoff ? Math.min(maxBackoff, backoffFactor ** waits++) : 1;
    const pause = Math.max(Math.round(pollInterval * factor), isComplete ? 0 : longWaitPause(world.now() - startedAt));
    const untilDue = passStart < due ? Math.max(0, due - world.now()) : Infinity;
    cancel = world.after(nanoseconds(Math.min(pause, untilDue)), () => {
      if (options.isSparing !== true || world.now() >= due) return next();
      checkUnchanged(options, latest, (isUnchanged) =>
        stopped ? undefined : isUnchanged ? wait(passStart, false, next) : next(),
      );
    });
  };
  poll(1, null);
  const stop = (): void => {
    stopped = true;
    cancel?.();
  };
  return {
    stop,
    unowned,
    difference: () => (latest.size === nodes.length ? difference : null),
    isCatchingUp: (now) => now < until && (catchingUp.goesOn() || (latestAt < due && difference !== null)),
    extend(by) {
      until = plus(until, by);
      due = plus(due, by);
    },
  };
}

/** Reads only the keys on which the nodes differed. Reports true if there are some, and no node has changed any of them. */
function checkUnchanged(
  options: PollOptions,
  before: ReadonlyMap<NodeId, Values>,
  done: (isUnchanged: boolean) => void,
): void {
  const differences = before.size === options.nodes.length ? findDifferences(before) : [];
  if (differences.length === 0) return done(false);
  readReplicas({ ...options, keys: differences.map(({ key }) => key) }, (now) =>
    done(
      now.size === before.size &&
        differences.every(({ key, held }) =>
          held.every(({ replica, value }) => sameJson(value, now.get(replica)?.[key] ?? null)),
        ),
    ),
  );
}

export interface Difference {
  readonly key: string;
  readonly held: readonly { readonly replica: NodeId; readonly value: Json }[];
}

/** Returns the keys for which the nodes hold different values. */
export function findDifferences(answers: ReadonlyMap<NodeId, Values>): readonly Difference[] {
  const all = [...answers].flatMap(([replica, values]) =>
    Object.entries(values).map(([key, value]) => ({ replica, key, value })),
  );
  return [...groupBy(all, ({ key }) => key)].flatMap(([key, held]) =>
    held.every(({ value }) => sameJson(value, held[0]?.value ?? null)) ? [] : { key, held },
  );
}

/** Returns the nodes that disagree with the most common value of some key. */
export const listDissenters = (differences: readonly Difference[]): readonly string[] =>
  [...new Set(differences.flatMap(({ held }) => dissentingReplicas(held)))].toSorted();

const maxValueLength = 60;

function abbreviate(value: Json): string {
  const text = JSON.stringify(value);
  return text.length > maxValueLength ? `${text.slice(0, maxValueLength)}…` : text;
}

function describeDifference(answers: ReadonlyMap<NodeId, Values>): string | null {
  const firstHolders = new Map<string, readonly [NodeId, Json]>();
  for (const [other, values] of answers)
    for (const [key, value] of Object.entries(values)) {
      const [one, held] = firstHolders.get(key) ?? [other, value];
      if (one === other) firstHolders.set(key, [one, held]);
      else if (!sameJson(held, value))
        return `for ${key}, ${one} holds ${JSON.stringify(held)} but ${other} holds ${JSON.stringify(value)}`;
    }
  return null;
}

/**
 * Reads every key from every node, and passes the values to `answered` in node order.
 * - A node is left out if any of its reads failed.
 * - If a node declines to report a key, that key is omitted from the node's values.
 * - If all nodes decline, the key is null on every node instead. `needsOwner` disables this rule.
 */
export function readReplicas(
  options: Pick<PollOptions, 'nodes' | 'keys' | 'faults' | 'needsOwner'>,
  answered: (answers: ReadonlyMap<NodeId, Values>) => void,
): void {
  const { nodes, keys, faults, needsOwner = false } = options;
  const found = new Map(nodes.map((node) => [node, new Map<string, Json | undefined>()]));
  const completeReplicas = (): ReadonlyMap<NodeId, Values> => {
    const complete = [...found].filter(([, values]) => values.size === keys.length);
    const isAbsent = (key: string): boolean =>
      !needsOwner && complete.length === nodes.length && complete.every(([, values]) => values.get(key) === undefined);
    const held = (values: ReadonlyMap<string, Json | undefined>): Values =>
      Object.fromEntries(
        keys
          .filter((key) => values.get(key) !== undefined || isAbsent(key))
          .map((key) => [key, values.get(key) ?? null]),
      );
    return new Map(complete.map(([node, values]) => [node, held(values)]));
  };
  const readBatch = (start: number): void => {
    const batch = keys.slice(start, start + batchSize);
    let left = nodes.length * batch.length;
    if (left === 0) return answered(completeReplicas());
    for (const node of nodes)
      for (const key of batch)
        faults.peek(node, key, (answer) => {
          if (answer.ok) found.get(node)?.set(key, answer.value);
          if (--left > 0) return;
          if (start + batchSize < keys.length) readBatch(start + batchSize);
          else answered(completeReplicas());
        });
  };
  readBatch(0);
}
