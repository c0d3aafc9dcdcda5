/**
 * Generates small random histories. Each operation takes effect at some instant on a simulated register. A few
 * operations report a wrong result, so histories are close to the boundary between legal and illegal. Times and values
 * come from small ranges, so operations often share them.
 */
import * as fc from 'fast-check';
import type { Operation, Value } from '../history/operation.ts';

type Outcome = Operation['type'];

interface Draft {
  readonly f: string;
  readonly a: number;
  readonly b: number;
  readonly type: Outcome;
  /** The value that the operation reports if `lies` is set. */
  readonly claim: Value;
  readonly claimsSwap: boolean;
  readonly lies: boolean;
  /** Whether a refused cas returns the current value. */
  readonly showsCurrent: boolean;
  /** Whether an info operation takes effect. */
  readonly happens: boolean;
  readonly called: number;
  readonly length: number;
  /**
   * The instant at which the operation takes effect, as a fraction of its duration: 0 is the call and 1 is the return.
   */
  readonly point: number;
}

const small = fc.nat(3);
const outcome = fc.constantFrom<Outcome>('ok', 'ok', 'ok', 'ok', 'ok', 'ok', 'info', 'info', 'fail');

const draft = (functions: readonly string[], span: number, honesty: number): fc.Arbitrary<Draft> =>
  fc.record({
    f: fc.constantFrom(...functions),
    a: small,
    b: small,
    type: outcome,
    claim: fc.oneof(fc.constant(null), small, small),
    claimsSwap: fc.boolean(),
    lies: fc.nat(honesty).map((draw) => draw === 0),
    showsCurrent: fc.nat(2).map((draw) => draw > 0),
    happens: fc.boolean(),
    called: fc.nat(span),
    length: fc.oneof(fc.nat(2), fc.nat(8)),
    point: fc.nat(4).map((quarter) => quarter / 4),
  });

const functions = { register: ['write', 'read', 'read'], 'cas-register': ['write', 'read', 'read', 'cas', 'cas'] };

/**
 * Generates two to nine operations on one key, sorted by invocation. In half of the histories, no value is written
 * twice.
 */
export const smallHistory = (model: keyof typeof functions): fc.Arbitrary<Operation[]> =>
  fc
    .tuple(fc.integer({ min: 2, max: 14 }), fc.constantFrom(1, 4, 8, 30), fc.boolean())
    .chain(([span, honesty, unique]) =>
      fc
        .array(draft(functions[model], span, honesty), { minLength: 2, maxLength: 9, size: 'max' })
        .map((drafts) => perform(drafts, unique)),
    );

function perform(drafts: readonly Draft[], unique: boolean): Operation[] {
  let state: Value = null;
  const past: Value[] = [null];
  const made = new Map<Draft, Pick<Operation, 'input' | 'output'>>();
  for (const one of drafts.toSorted((x, y) => x.called + x.point * x.length - (y.called + y.point * y.length))) {
    const recalled: Value = past[Math.max(past.length - 2 - (one.a % 3), 0)] ?? null;
    const from: Value = !unique ? toValue(one.a) : one.lies ? recalled : one.b === 0 ? one.a : state;
    const to: Value = unique ? 10 + made.size : toValue(one.b);
    const claim = one.b > 0 ? recalled : one.claim;
    const swaps: boolean = one.lies ? one.claimsSwap : state === from;
    made.set(one, {
      input: one.f === 'read' ? null : one.f === 'write' ? to : [from, to],
      output: one.type === 'ok' ? makeOutput(one, swaps, one.lies ? claim : state) : null,
    });
    const takesEffect = one.type === 'ok' || (one.type === 'info' && one.happens);
    if (takesEffect && (one.f === 'write' || (one.f === 'cas' && state === from))) past.push((state = to));
  }
  return drafts
    .toSorted((one, other) => one.called - other.called)
    .map((one, id) => operation(one, id, made.get(one) ?? { input: null, output: null }));
}

/** Maps 3 to null, so that some operations write the initial value. */
const toValue = (number: number): Value => (number === 3 ? null : number);

function makeOutput(one: Draft, swaps: boolean, seen: Value): Value {
  if (one.f !== 'cas') return one.f === 'read' ? seen : null;
  if (swaps) return { swapped: true };
  return one.showsCurrent ? { swapped: false, current: seen } : { swapped: false };
}

const operation = (one: Draft, id: number, made: Pick<Operation, 'input' | 'output'>): Operation => {
  const returned = one.type === 'info' ? Infinity : one.called + one.length;
  return {
    id,
    process: id,
    f: one.f,
    key: 'k',
    ...made,
    type: one.type,
    called: one.called,
    returned,
    invokedAt: one.called * 1e6,
    completedAt: returned * 1e6,
  };
};
