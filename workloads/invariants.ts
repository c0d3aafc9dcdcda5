/**
 * A workload that runs the operations and checks the invariants that the service under test defines. Each invariant
 * reads the service's state, and the history records the result. The invariant's `check` function judges that result
 * afterward, so a failed read is never mistaken for a broken invariant.
 */
import type { Operation } from 'knossos-ts';
import { UsageError, messageOf } from '../src/core/errors.ts';
import { pluralize } from '../src/core/format.ts';
import type { Json } from '../src/core/json.ts';
import { colorCodes } from '../src/core/logs/log-message.ts';
import type { Random } from '../src/core/random.ts';
import { readInvariant } from '../src/core/service-functions.ts';
import { formatUuid } from '../src/core/uuid.ts';
import type { Generator } from '../src/generators/generator.ts';
import type { PropertyResult, Workload } from '../src/generators/workload.ts';
import type { Call } from '../src/protocol/client.ts';
import type { OwnChecks, PastOperation } from '../src/protocol/invariants.ts';
import {
  deadlineHint,
  deadlineOf,
  deadlineOption,
  judgeReplicas,
  readAtDeadline,
  stillChanging,
  worstOf,
} from './deadline.ts';

/**
 * Returns the probability that call number `count` reads an atomic invariant instead of running an operation. The
 * probability falls in a long run, because checking a read takes time in proportion to all earlier operations.
 */
const readFraction = (count: number): number => Math.min(0.25, 250 / count);

/** The number of operations that the evidence of a violation shows. */
const maxShown = 5;
const maxTextLength = 300;

const read = (name: string): Call => ({ f: readInvariant, key: name, value: null });

const create = (own: OwnChecks): Workload => ({
  name: 'invariants',
  summary: 'Calls the operations that a service defines for itself, and checks its invariants.',
  options: [deadlineOption(45, 'every invariant must hold')],
  forSystem: (system) => create((system.kind === 'store' ? system.own : undefined) ?? own),
  functions: () => [...Object.keys(own.operations), readInvariant],
  accepts: ({ f, key }) => f !== readInvariant || Object.hasOwn(own.invariants, key),
  updates: Object.keys(own.operations),
  // A service may rightly refuse most calls, for example once an item is sold out.
  mayFailOften: true,
  decides: [],
  property: { name: 'invariants', check: (history, finalFrom) => checkInvariants(own, history, finalFrom) },
  generator: () => ownCalls(own, 1),
  sharesState: true,
  finalWait: deadlineOf,
  final: ({ values }) => readAtDeadline(Object.keys(own.invariants).map(read), values),
});

export const invariants: Workload = create({ operations: {}, invariants: {} });

const ownCalls = (own: OwnChecks, count: number): Generator => ({
  next({ free, random }) {
    const atomic = Object.keys(own.invariants).filter((name) => own.invariants[name]?.atomic === true);
    const call =
      atomic.length > 0 && random.chance(readFraction(count)) ? read(random.pick(atomic)) : drawCall(own, random);
    return { kind: 'call', process: random.pick(free).process, call, rest: ownCalls(own, count + 1) };
  },
});

/**
 * Draws a random call of one of the service's operations. The call's unique id is stored as its key, so that a saved
 * script replays the call with the same id.
 */
function drawCall({ operations }: OwnChecks, random: Random): Call {
  const f = random.pick(Object.keys(operations));
  const key = formatUuid(() => random.below(16));
  try {
    return { f, key, value: copy(operations[f]?.input?.(random) ?? null) };
  } catch (cause) {
    throw new UsageError(`The input function of the operation ${f} failed: ${messageOf(cause)}`, { cause });
  }
}

const copy = (value: unknown): Json => JSON.parse(JSON.stringify(value)) as Json;

const shorten = (text: string): string => {
  const line = text.replaceAll(/\s+/g, ' ').trim().replace(/\.$/, '');
  return line.length > maxTextLength ? `${line.slice(0, maxTextLength)}...` : line;
};

/** An error from `node:assert`. The fields are optional, because other assertion libraries may not set them. */
interface Assertion extends Error {
  readonly generatedMessage?: boolean;
  readonly actual?: unknown;
  readonly expected?: unknown;
  readonly operator?: string;
}

/**
 * Returns the message of a failed assertion without color codes. For two unequal numbers, returns a short message
 * instead of Node's diff, which is unreadable on one line.
 */
function describeAssertion({ message, generatedMessage, operator, actual, expected }: Assertion): string {
  return generatedMessage === true &&
    operator === 'strictEqual' &&
    [actual, expected].every((one) => typeof one === 'number')
    ? `expected ${String(expected)}, but got ${String(actual)}`
    : message.replaceAll(colorCodes, '');
}

/** Returns why the invariant does not hold for this read, or null. @throws UsageError if its `check` has a bug. */
function evaluate({ invariants: all }: OwnChecks, calls: readonly Operation[], reading: Operation): string | null {
  const past = { ok: [] as PastOperation[], failed: [] as PastOperation[], indeterminate: [] as PastOperation[] };
  for (const { f, key, input, output, type, called, returned } of calls) {
    if (called > reading.returned) break;
    const list = returned >= reading.called ? past.indeterminate : type === 'ok' ? past.ok : past.failed;
    list.push({ name: f, id: key as string, input: input as Json, result: list === past.ok ? (output as Json) : null });
  }
  const name = reading.key as string;
  const value = JSON.stringify(reading.output);
  const bug = (problem: string, cause?: unknown): UsageError =>
    new UsageError(`The check of the invariant "${name}" ${problem}. It had read ${shorten(value)}`, { cause });
  let result: unknown;
  try {
    result = all[name]?.check(JSON.parse(value) as never, past as never);
  } catch (error) {
    if ((error as Error | null)?.name === 'AssertionError') return shorten(describeAssertion(error as Error));
    throw bug(`has a bug, because it threw an error that is no failed assertion: ${shorten(messageOf(error))}`, error);
  }
  if (result === true || result === undefined) return null;
  if (typeof result === 'string' && result !== '') return shorten(result);
  if (result === false) return `it read ${shorten(value)}`;
  if (result instanceof Promise) result.catch(() => {});
  throw bug('must return true, false, a message or nothing, and must not be async');
}

function checkInvariants(own: OwnChecks, history: readonly Operation[], finalFrom: number | null): PropertyResult {
  const calls = history.filter(({ f }) => f !== readInvariant);
  const names = Object.keys(own.invariants);
  const held = { valid: true, summary: `${pluralize(names.length, 'invariant')} held` } as const;
  const results = names.map((name): PropertyResult => {
    const reads = history.filter(({ f, key }) => f === readInvariant && key === name);
    const isAtomic = own.invariants[name]?.atomic === true;
    const judge = (early: Operation, last: Operation): PropertyResult => {
      const message = evaluate(own, calls, last);
      if (message === null) return held;
      return early === last || evaluate(own, calls, early) === message
        ? toViolation(name, message, last, calls, isAtomic)
        : stillChanging(`the invariant "${name}" did not hold at the deadline (${message})`);
    };
    const all = isAtomic ? reads.filter(({ type }) => type === 'ok').map((one) => judge(one, one)) : [];
    return (
      (isAtomic ? worstOf(all) : judgeReplicas(reads, finalFrom, judge)) ?? {
        valid: 'unknown',
        summary: `the invariant "${name}" was never evaluated, because it could not be read`,
      }
    );
  });
  return worstOf(results) ?? held;
}

/**
 * Builds the result for a broken invariant. It is unknown which operations broke it, so the evidence shows a few
 * earlier ones: preferably the indeterminate operations, and then the most recent.
 */
function toViolation(
  name: string,
  message: string,
  offending: Operation,
  calls: readonly Operation[],
  isAtomic: boolean,
): PropertyResult {
  const earlier = calls.filter(({ called }) => called < offending.returned);
  const others = earlier
    .toSorted((one, other) => Number(one.type === 'info') - Number(other.type === 'info'))
    .slice(-maxShown);
  const summary = `the invariant "${name}" did not hold: ${message}`;
  const eventual = isAtomic ? {} : ({ needsFinalPhase: true, ...deadlineHint } as const);
  return {
    valid: false,
    summary,
    violation: { name, sentence: `T${summary.slice(1)}.`, offending, others, ...eventual },
  };
}
