/**
 * Mutual exclusion locks. Each acquire uses a new owner, which releases the lock if the acquire succeeded. Occasionally
 * a non-owner tries to release a lock. If acquires return fencing tokens, the tokens must increase. Locks must not
 * expire during a run: with expiring leases, even a correct store can appear to have two owners at once.
 */
import type { Operation, Value } from 'knossos-ts';
import { pluralize } from '../src/core/format.ts';
import type { Json } from '../src/core/json.ts';
import { forwardUpdate } from '../src/generators/combinators.ts';
import { type FinalReadsPlan, finalReads } from '../src/generators/final-reads.ts';
import type { Generator, GeneratorContext, GeneratorEvent, GeneratorStep } from '../src/generators/generator.ts';
import { KeyRotation } from '../src/generators/key-rotation.ts';
import { callsWith } from '../src/generators/inputs.ts';
import type { Workload } from '../src/generators/workload.ts';
import type { OptionDefinition } from '../src/protocol/option-definition.ts';
import { formatRatio, groupByKey, formatValue } from './remarks.ts';
import { recentKeys, rotationOptions } from './rotating-keys.ts';

const options: readonly OptionDefinition[] = [
  ...rotationOptions('lock'),
  {
    name: 'release-fraction',
    summary: 'Probability that an operation on a held lock releases it.',
    fallback: 0.4,
    range: [0.05, 0.95],
    fractions: true,
  },
  {
    name: 'non-owner-fraction',
    summary: 'Probability that a client tries to release a lock that it does not hold, instead of acquiring it.',
    fallback: 0.1,
    range: [0, 0.95],
    fractions: true,
  },
];

const functions = ['acquire', 'release'];

const isOwner = (value: Json): boolean => typeof value === 'string';

export const lock: Workload = {
  name: 'lock',
  summary:
    'Acquires and releases of locks. Each lock may have only one owner at a time, and must not expire during the run.',
  options,
  functions: () => functions,
  accepts: callsWith({ acquire: isOwner, release: isOwner }),
  decides: [{ model: 'linearizable', dataModel: 'owned-lock', operations: functions }],
  remarks: (history) => describeOwnership(analyzeOwnership(history)),
  generator: ({ values }) =>
    lockCalls({
      keys: Number(values['keys']),
      operationsPerKey: Number(values['operations-per-key']),
      releaseProbability: Number(values['release-fraction']),
      nonOwnerProbability: Number(values['non-owner-fraction']),
    }),
  final: ({ values }) => finalAcquires(recentKeys(values)),
};

interface LockCallsPlan {
  /** Number of locks in use at a time. */
  readonly keys: number;
  readonly operationsPerKey: number;
  /** Probability that an operation on a held lock releases it. */
  readonly releaseProbability: number;
  /**
   * Probability that an operation, unless it is a regular release, is a release by an owner that never acquired the
   * lock.
   */
  readonly nonOwnerProbability: number;
}

/** An owner that holds the lock or may hold it. */
interface Owner {
  readonly owner: Json;
  /** The index of the thread that acquired the lock and will release it. */
  readonly thread: number;
}

type Owners = readonly Owner[];

/** Generates the calls of the main phase. Owners are never reused, because some locks are reentrant. */
const lockCalls = (plan: LockCallsPlan): Generator =>
  new LockCalls(plan, KeyRotation.of<Owners>(plan.keys, plan.operationsPerKey, []), 1);

class LockCalls implements Generator {
  readonly #plan: LockCallsPlan;
  readonly #keys: KeyRotation<Owners>;
  /** The number of the next owner. */
  readonly #nextOwner: number;

  constructor(plan: LockCallsPlan, keys: KeyRotation<Owners>, nextOwner: number) {
    this.#plan = plan;
    this.#keys = keys;
    this.#nextOwner = nextOwner;
  }

  next({ free, random, keyEpoch }: GeneratorContext): GeneratorStep {
    const { releaseProbability, nonOwnerProbability } = this.#plan;
    const current = this.#keys.inEpoch(keyEpoch);
    const { key, state: owners } = current.draw(random, 0);
    const keys = current.use(key, owners);
    if (random.chance(releaseProbability)) {
      for (const { owner, thread } of owners) {
        const own = free.find(({ index }) => index === thread);
        if (own === undefined) continue;
        const rest = new LockCalls(this.#plan, keys, this.#nextOwner);
        return { kind: 'call', process: own.process, call: { f: 'release', key, value: owner }, rest };
      }
    }
    const call = { f: random.chance(nonOwnerProbability) ? 'release' : 'acquire', key, value: `o${this.#nextOwner}` };
    const rest = new LockCalls(this.#plan, keys, this.#nextOwner + 1);
    return { kind: 'call', process: random.pick(free).process, call, rest };
  }

  /** Tracks the owners. An owner retries its release until one completes with `ok`, because responses can be lost. */
  update(event: GeneratorEvent): Generator {
    if (event.kind !== 'complete') return this;
    const { call, outcome, thread } = event;
    const holds = outcome.type === 'info' || (outcome.type === 'ok' && outcome.value !== false);
    if (call.f === 'acquire')
      return holds ? this.#learn(call.key, (owners) => [...owners, { owner: call.value, thread }]) : this;
    if (outcome.type !== 'ok') return this;
    return this.#learn(call.key, (owners) => owners.filter((current) => current.owner !== call.value));
  }

  #learn(key: string, change: (owners: Owners) => Owners): Generator {
    return new LockCalls(this.#plan, this.#keys.learn(key, change), this.#nextOwner);
  }
}

/** Tries to acquire the locks at every node, to detect a node that has forgotten a lock's owner. */
const finalAcquires = (plan: FinalReadsPlan): Generator => new FinalAcquires(finalReads({ ...plan, f: 'acquire' }), 1);

class FinalAcquires implements Generator {
  readonly #reads: Generator;
  /** The number of the next owner. */
  readonly #nextOwner: number;

  constructor(reads: Generator, nextOwner: number) {
    this.#reads = reads;
    this.#nextOwner = nextOwner;
  }

  next(context: GeneratorContext): GeneratorStep {
    const step = this.#reads.next(context);
    if (step.kind === 'done') return step;
    if (step.kind === 'wait') return { ...step, rest: new FinalAcquires(step.rest, this.#nextOwner) };
    const call = { ...step.call, value: `final${this.#nextOwner}` };
    return { ...step, call, rest: new FinalAcquires(step.rest, this.#nextOwner + 1) };
  }

  update(event: GeneratorEvent): Generator {
    return forwardUpdate(event, this, this.#reads, (reads) => new FinalAcquires(reads, this.#nextOwner));
  }
}

/** The definite facts about lock ownership in a history. */
interface Ownership {
  /** Number of successful acquires. */
  readonly acquired: number;
  /** Number of accepted releases. */
  readonly released: number;
  /**
   * Each of these three lists has one message per violation, without a final period. `doubleOwners` is in time order.
   */
  readonly doubleOwners: readonly string[];
  readonly nonOwnerReleases: readonly string[];
  readonly staleTokens: readonly string[];
}

function analyzeOwnership(history: readonly Operation[]): Ownership {
  const byKey = groupByKey(history.filter(({ type, output }) => type !== 'fail' && output !== false));
  const all = [...byKey.values()];
  const count = (wanted: string): number => all.flat().filter(({ f, type }) => f === wanted && type === 'ok').length;
  return {
    acquired: count('acquire'),
    released: count('release'),
    doubleOwners: all
      .flatMap(findDoubleOwners)
      .toSorted((one, other) => one.returned - other.returned)
      .map(({ text }) => text),
    nonOwnerReleases: all.flatMap(findNonOwnerReleases),
    staleTokens: all.flatMap(findStaleTokens),
  };
}

interface Violation {
  readonly returned: number;
  readonly text: string;
}

/**
 * Finds locks with two owners. An owner definitely holds a lock from the completion of its acquire until it invokes a
 * release.
 */
function findDoubleOwners(operations: readonly Operation[]): readonly Violation[] {
  const ends = new Map<Value, number>();
  for (const { f, input, called } of operations)
    if (f === 'release') ends.set(input, Math.min(called, ends.get(input) ?? Infinity));
  const endOf = ({ input }: Operation): number => ends.get(input) ?? Infinity;
  const violations: Violation[] = [];
  let current: Operation | undefined;
  for (const one of successfulAcquires(operations).toSorted((a, b) => a.returned - b.returned)) {
    if (current !== undefined && one.returned < endOf(current))
      violations.push({
        returned: one.returned,
        text: `${formatValue(one.input)} acquired ${formatValue(one.key)} while ${formatValue(current.input)} held it`,
      });
    if (current === undefined || endOf(one) > endOf(current)) current = one;
  }
  return violations;
}

/** Finds accepted releases by owners that cannot have acquired the lock. */
function findNonOwnerReleases(operations: readonly Operation[]): readonly string[] {
  const owners = new Set(operations.filter(({ f }) => f === 'acquire').map(({ input }) => input));
  return operations
    .filter(({ f, type, input }) => f === 'release' && type === 'ok' && !owners.has(input))
    .map(({ key, input }) => `${formatValue(input)} released ${formatValue(key)}`);
}

/**
 * Finds stale fencing tokens. An acquire's token must be greater than every token that was returned before the acquire
 * started.
 */
function findStaleTokens(operations: readonly Operation[]): readonly string[] {
  const tokens = successfulAcquires(operations).filter(({ output }) => typeof output === 'number');
  const returned = tokens.toSorted((a, b) => a.returned - b.returned);
  const violations: string[] = [];
  let next = 0;
  let greatest = -Infinity;
  for (const { key, called, output } of tokens.toSorted((a, b) => a.called - b.called)) {
    for (; (returned[next]?.returned ?? Infinity) < called; next++)
      greatest = Math.max(greatest, Number(returned[next]?.output));
    if (Number(output) <= greatest)
      violations.push(`${formatValue(key)} returned token ${Number(output)} after ${greatest}`);
  }
  return violations;
}

const successfulAcquires = (operations: readonly Operation[]): readonly Operation[] =>
  operations.filter(({ f, type }) => f === 'acquire' && type === 'ok');

function describeOwnership({
  acquired,
  released,
  doubleOwners,
  nonOwnerReleases,
  staleTokens,
}: Ownership): readonly string[] {
  const sentences: string[] = [];
  if (doubleOwners.length > 0)
    sentences.push(
      `${formatRatio(doubleOwners.length, acquired, 'acquire')} succeeded while another owner held the lock: ${doubleOwners[0]}.`,
      'This may be correct if locks can expire. Make them last longer than the run.',
    );
  if (nonOwnerReleases.length > 0)
    sentences.push(
      `${formatRatio(nonOwnerReleases.length, released, 'accepted release')} did not come from the lock's owner: ${nonOwnerReleases[0]}.`,
    );
  if (staleTokens.length > 0)
    sentences.push(
      `${formatRatio(staleTokens.length, acquired, 'fencing token')} did not exceed an earlier one: ${staleTokens[0]}.`,
    );
  if (sentences.length > 0) return sentences;
  return [`No lock is known to have had two owners at once (${pluralize(acquired, 'successful acquire')}).`];
}
