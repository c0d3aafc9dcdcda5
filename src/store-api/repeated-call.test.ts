import { expect, test } from 'vitest';
import { nodeId, nodeNames, processId } from '../core/ids.ts';
import { instant, seconds } from '../core/time.ts';
import type { ClientEffects, ClientInput } from '../protocol/client.ts';
import { RoutingClient } from './routing-client.ts';

const ok = { kind: 'reply', body: { type: 'increment_ok' } };
const refused = { kind: 'reply', body: { type: 'error', code: 14, text: 'no' } };
const down = { kind: 'undeliverable', when: 'before', why: 'refused' };
const reset = { kind: 'undeliverable', when: 'after', why: 'reset' };
const draws = { atOnce: 0, never: 0.5, later: 0.99 };

/** Runs one increment whose attempts get these responses. Returns what the client did. */
function call(repeat: keyof typeof draws, responses: readonly object[], within = 60, ended: object[] = []): string {
  const random = { unit: () => draws[repeat], pick: (items: readonly string[]) => items[1] } as never;
  const nodes = nodeNames(2);
  const timeouts = { attemptTimeout: seconds(1), operationTimeout: seconds(5) };
  const context = { process: processId(0), home: nodeId('n1'), nodes, random, options: { bug: null, values: {} } };
  const client = new RoutingClient({ ...context, ...timeouts }, nodes, { increment: within });
  const inputs: ClientInput[] = [{ kind: 'invoke', call: { f: 'increment', key: 'k', value: 1 } }];
  const events = [] as string[];
  const ids = [] as unknown[];
  const effects: ClientEffects = {
    request(attempt, node, { id }) {
      events.push(node);
      inputs.push({ ...responses[ids.push(id) - 1], attempt } as ClientInput);
    },
    complete: ({ type }) => void events.push(type),
    setTimer: (timer) => void (timer === 'repeat' && inputs.push({ kind: 'timer', timer })),
    clearTimer() {},
    repeats: {
      sent() {},
      ended: (attempt) => ended.push(attempt),
      acknowledge: () => events.push('acknowledged'),
      settle: () => events.push('settled'),
    },
  };
  for (const input of inputs) client.step({ wall: instant(0), monotonic: instant(0) }, input, effects);
  expect(new Set(ids)).toEqual(new Set(['0.1']));
  return events.join(' ');
}

test.each([
  ['an error is retried at the next node', 'never', [reset, ok], 'n1 n2 acknowledged ok'],
  ['a refusal is not retried', 'never', [refused], 'n1 settled fail'],
  [
    'a refusal after an error leaves the call in doubt',
    'never',
    [reset, refused, refused, refused],
    'n1 n2 n1 n2 info',
  ],
  ['a call that never arrived has failed', 'never', [down, down, down, down], 'n1 n2 n1 n2 settled fail'],
  ['the first of two replies acknowledges the call', 'atOnce', [ok, ok], 'n1 n2 acknowledged settled ok'],
  ['a refused concurrent repeat does not fail the call', 'atOnce', [refused, ok], 'n1 n2 acknowledged settled ok'],
  ['the client is busy until a later repeat has ended', 'later', [ok, reset], 'n1 acknowledged n2 ok'],
] as const)('%s', (_title, repeat, responses, expected) => {
  expect(call(repeat, responses)).toBe(expected);
});

test('nothing is repeated when the service may have forgotten the id', () => {
  expect(call('later', [ok], 1)).toBe('n1 acknowledged settled ok');
});

test('the error of each attempt is recorded, and so is the reply to a repeat', () => {
  const ended: object[] = [];
  call('never', [reset, refused, ok], 60, ended);
  call('never', [ok], 60, ended);
  expect(ended).toEqual([
    { attempt: 1, node: 'n1', result: null, error: 'reset' },
    { attempt: 2, node: 'n2', result: null, error: 'no' },
    { attempt: 3, node: 'n1', result: null },
  ]);
});
