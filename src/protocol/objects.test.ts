import { expect, test } from 'vitest';
import { nodeId, processId } from '../core/ids.ts';
import { type Json, sameJson } from '../core/json.ts';
import { seeded } from '../core/random.ts';
import { instant, seconds } from '../core/time.ts';
import type { Call, ClientContext, ClientEffects, ClientInput, ClientMachine } from './client.ts';
import type { Outcome } from './outcomes.ts';
import { ObjectClient } from './objects.ts';

const n1 = nodeId('n1');
const failed: Outcome = { type: 'fail', error: { code: 11, text: 'no leader' } };
const unknown: Outcome = { type: 'info', error: { code: 0, text: 'no answer' } };

/** A single-register client that completes immediately. `outcomes` overrides the outcome per function. */
class Register implements ClientMachine {
  value: Json = null;
  readonly calls: string[] = [];
  readonly outcomes: { [f: string]: Outcome } = {};
  /** Runs before each cas to simulate concurrent clients. */
  interfere = (): void => {};

  step(_now: unknown, input: ClientInput, effects: ClientEffects): void {
    if (input.kind !== 'invoke') return;
    const { f, value } = input.call;
    this.calls.push(`${f} ${JSON.stringify(value)}`);
    const outcome = this.outcomes[f] ?? { type: 'ok', value: f === 'read' ? this.value : this.#cas(value) };
    effects.complete(outcome, n1);
  }

  #cas(value: Json): Json {
    this.interfere();
    const [from = null, to = null] = value as readonly Json[];
    if (!sameJson(this.value, from)) return { swapped: false, current: this.value };
    this.value = to;
    return { swapped: true };
  }
}

function setUp(): { readonly register: Register; readonly call: (f: string, value?: Json) => Outcome[] } {
  const register = new Register();
  const context: ClientContext = {
    process: processId(0),
    home: n1,
    nodes: [n1],
    random: seeded(1),
    options: { bug: null, values: {} },
    attemptTimeout: seconds(1),
    operationTimeout: seconds(4),
  };
  const client = new ObjectClient(context, () => register);
  const call = (f: string, value: Json = null): Outcome[] => {
    const outcomes: Outcome[] = [];
    const effects: ClientEffects = {
      request: () => {},
      setTimer: () => {},
      clearTimer: () => {},
      complete: (outcome) => void outcomes.push(outcome),
    };
    const invoked: Call = { f, key: 'a', value };
    client.step({ wall: instant(0), monotonic: instant(0) }, { kind: 'invoke', call: invoked }, effects);
    return outcomes;
  };
  return { register, call };
}

test('an add reads the set and swaps in the larger set', () => {
  const { register, call } = setUp();

  expect(call('elements')).toEqual([{ type: 'ok', value: [] }]);
  expect(call('add', 1)).toEqual([{ type: 'ok', value: 1 }]);
  expect(call('add', 2)).toEqual([{ type: 'ok', value: 2 }]);
  expect(call('elements')).toEqual([{ type: 'ok', value: [1, 2] }]);
  expect(register.calls.filter((text) => text.startsWith('cas'))).toEqual(['cas [null,[1]]', 'cas [[1],[1,2]]']);
});

test('an add that loses a race retries from the current value', () => {
  const { register, call } = setUp();
  register.interfere = () => {
    register.value = [9];
    register.interfere = () => {};
  };

  expect(call('add', 1)).toEqual([{ type: 'ok', value: 1 }]);
  expect(register.value).toEqual([9, 1]);
});

test('the operation has the outcome of an indeterminate cas or a failed read', () => {
  const { register, call } = setUp();
  register.outcomes['cas'] = unknown;
  expect(call('add', 1)).toEqual([unknown]);
  register.outcomes['read'] = failed;
  expect(call('add', 1)).toEqual([failed]);
});

test("other calls are passed to the system's client unchanged", () => {
  const { register, call } = setUp();
  register.outcomes['write'] = failed;
  expect(call('write', 5)).toEqual([failed]);
  expect(register.calls).toEqual(['write 5']);
});

test('a plain call completes after an object call', () => {
  const { call } = setUp();
  expect(call('add', 1)).toEqual([{ type: 'ok', value: 1 }]);
  expect(call('read')).toEqual([{ type: 'ok', value: [1] }]);
});
