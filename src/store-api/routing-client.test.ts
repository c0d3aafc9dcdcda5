import { expect, it } from 'vitest';
import { nodeId, nodeNames, processId } from '../core/ids.ts';
import { seeded } from '../core/random.ts';
import { instant, milliseconds, seconds } from '../core/time.ts';
import type { ClientEffects, ClientInput } from '../protocol/client.ts';
import { RoutingClient } from './routing-client.ts';

const ok = { kind: 'reply', body: { type: 'write_ok' } };
const refused = { kind: 'reply', body: { type: 'error', code: 14, text: 'no' } };
const redirect = (to: string | null) => ({ kind: 'reply', body: { ...refused.body, redirect: to } });
const down = { kind: 'undeliverable', when: 'before', why: 'refused' };
const reset = { kind: 'undeliverable', when: 'after', why: 'reset' };
const silent = { kind: 'timer', timer: 'answer' };

/** Returns a function that runs a write. Each node responds after `delayMs`. It lists the visited nodes and the outcome. */
function createClient({ home = 'n1', servers = nodeNames(3), delayMs = 1 } = {}) {
  const timeouts = { attemptTimeout: seconds(1), operationTimeout: seconds(1) };
  const context = { process: processId(0), home: nodeId(home), nodes: nodeNames(3), random: seeded('routing') };
  const client = new RoutingClient({ ...context, ...timeouts, options: { bug: null, values: {} } }, servers);
  return (responses: { readonly [node: string]: object }): string => {
    const events: string[] = [];
    const inputs: ClientInput[] = [{ kind: 'invoke', call: { f: 'write', key: 'k', value: 1 } }];
    const effects: ClientEffects = {
      request(attempt, node) {
        events.push(node);
        if (events.length < 10) inputs.push({ ...responses[node], attempt } as ClientInput);
      },
      complete: ({ type }, node) => void events.push(`${type} at ${node}`),
      setTimer: () => {},
      clearTimer: () => {},
    };
    for (const [index, input] of inputs.entries()) {
      const now = instant(milliseconds(index * delayMs));
      client.step({ wall: now, monotonic: now }, input, effects);
    }
    return events.join(', ');
  };
}

it.each([
  ['follows a redirect', { n1: redirect('n3'), n3: ok }, 'n1, n3, ok at n3'],
  ['does not retry a refusal', { n1: refused }, 'n1, fail at n1'],
  ['does not leave its own node when that is down', { n1: down }, 'n1, fail at n1'],
  ['skips a leader that is down', { n1: redirect('n2'), n2: down, n3: ok }, 'n1, n2, n3, ok at n3'],
  ['never resends after a reset', { n1: redirect('n2'), n2: reset }, 'n1, n2, info at n2'],
  ['never resends after a timeout', { n1: redirect('n2'), n2: silent }, 'n1, n2, info at n2'],
  ['ends a redirect loop', { n1: redirect('n2'), n2: redirect('n1'), n3: redirect('n1') }, 'n1, n2, n3, fail at n3'],
])('%s', (_title, responses, expected) => {
  expect(createClient()(responses)).toBe(expected);
});

it.each(['n2', 'n3'])('starts at its own node again, and then tries the last leader, %s', (leader) => {
  const write = createClient();
  write({ n1: redirect(leader), [leader]: ok });
  expect(write({ n1: redirect(null), n2: ok, n3: ok })).toBe(`n1, ${leader}, ok at ${leader}`);
});

it('follows no redirect after the operation timeout', () => {
  expect(createClient({ delayMs: 500 })({ n1: redirect('n2'), n2: redirect('n3') })).toBe('n1, n2, fail at n2');
});

it('contacts a node that serves no clients only if a redirect names it', () => {
  const write = createClient({ servers: [nodeId('n3')] });
  expect(write({ n3: redirect('n1'), n1: ok })).toBe('n3, n1, ok at n1');
  expect(write({ n3: redirect(null) })).toBe('n3, fail at n3');
});
