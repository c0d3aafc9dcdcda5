import { describe, expect, it } from 'vitest';
import { instant } from '../../core/time.ts';
import type { ProtocolTypes, Effects, Machine, NodeContext, Protocol } from '../../protocol/protocol.ts';
import { InputCount } from './input-count.ts';
import { involvedNodes, withWatchers } from './node-step.ts';

const now = { wall: instant(0), monotonic: instant(0) };
const effects = {} as Effects<ProtocolTypes>;

/** A protocol whose node becomes leader when its first timer fires. */
const selfElecting = (taken: string[]): Protocol<ProtocolTypes> => ({
  name: 'climbing',
  start: () => {
    const state = { role: 'follower' };
    return {
      step: (_now, input) => {
        taken.push(input.kind);
        if (input.kind === 'timer') state.role = 'leader';
      },
      inspect: () => state,
      peek: (key) => `value of ${key}`,
    };
  },
});

describe('InputCount', () => {
  it('counts each kind of input under the role that the node had when it arrived', () => {
    const taken: string[] = [];
    const observed: string[] = [];
    const counter = new InputCount();
    const protocol = withWatchers(selfElecting(taken), [
      counter,
      { onStep: (step) => observed.push(`${step.name}: ${involvedNodes(step).join(' ')}`) },
    ]);
    const machine: Machine<ProtocolTypes> = protocol.start(now, { self: 'n1' } as NodeContext, [], effects);
    const from = 'n2' as never;
    machine.step(now, { kind: 'message', from, message: { type: 'append' } }, effects);
    machine.step(now, { kind: 'timer', timer: 'election' }, effects);
    machine.step(now, { kind: 'message', from, message: { type: 'append' } }, effects);
    machine.step(now, { kind: 'message', from, message: { type: 'append' } }, effects);
    machine.step(now, { kind: 'request', id: 1, client: 'c1' as never, body: { type: 'read' } }, effects);
    machine.step(now, { kind: 'scoped', scope: 'members', input: { kind: 'timer', timer: 'beat' } }, effects);
    expect(counter.counts()).toEqual({
      'append > follower': 1,
      'timer election > follower': 1,
      'append > leader': 2,
      'request read > leader': 1,
      'members timer beat > leader': 1,
    });
    expect(taken).toEqual(['message', 'timer', 'message', 'message', 'request', 'scoped']);
    expect(observed.slice(0, 2)).toEqual(['append: n1 n2', 'timer election: n1']);
    expect(observed.at(-1)).toBe('members timer beat: n1');
    expect(machine.peek('k')).toBe('value of k');
    expect(machine.inspect()).toEqual({ role: 'leader' });
  });
});

it('a service is not among the nodes of a step, so that no fault targets it', () => {
  const input = { kind: 'message', from: 'lin-kv', message: { type: 'read_ok' } };
  expect(involvedNodes({ node: 'n1', input } as never)).toEqual(['n1']);
});
