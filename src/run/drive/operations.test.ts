import { expect, test, describe, it } from 'vitest';
import { nodeNames, nodeId, processId } from '../../core/ids.ts';
import { type Cancel, type Instant, seconds, milliseconds } from '../../core/time.ts';
import type { World } from '../../environments/environment.ts';
import type { ClientMachine } from '../../protocol/client.ts';
import { FakeCluster } from '../testing/fake-cluster.ts';
import { fakeTest } from '../testing/fake-test.ts';
import { createOperations, ClientProcess } from './operations.ts';

/** A world that never responds, and whose clock only the test advances. */
function manualWorld() {
  const state = { now: 0 };
  const timers: { readonly at: number; readonly fire: () => void }[] = [];
  const world: World = {
    now: () => state.now as Instant,
    after: (delay, fire): Cancel => {
      timers.push({ at: state.now + delay, fire });
      return () => {};
    },
    connect: () => ({ request: () => {}, close: () => {} }),
  };
  return {
    world,
    fireDue: () => {
      const all = timers.splice(0);
      timers.push(...all.filter(({ at }) => at > state.now));
      for (const { fire } of all.filter(({ at }) => at <= state.now)) fire();
    },
    advanceTo: (at: number) => (state.now = at),
  };
}

test('a client counts as hung after repeated late sweeps, not after one stall of the harness', () => {
  const { world, fireDue, advanceTo } = manualWorld();
  const ended: string[] = [];
  const findings: string[] = [];
  const operations = createOperations(fakeTest({ concurrency: '1' }), nodeNames(3), {
    world,
    append: () => {},
    finding: (text) => void findings.push(text),
    ended: ({ outcome }) => void ended.push(outcome.type),
  });
  operations.start(() => {});
  for (let second = 0; second < 20 && operations.keys.length === 0; second++) {
    advanceTo(second * 1e9);
    fireDue();
  }

  // The whole process was frozen for over a minute. The sweep runs before the client's overdue timers.
  advanceTo(seconds(90));
  operations.timeOutHungCalls();
  expect([findings, ended]).toEqual([[], []]);

  for (let sweep = 1; sweep <= 10; sweep++) operations.timeOutHungCalls();
  expect(findings).toEqual([
    expect.stringMatching(/^The client of process 0 did not complete its \w+ within the 5000 ms timeout\.$/),
  ]);
  expect(ended).toEqual(['info']);
});

const call = { f: 'read', key: 'k', value: null };
const ok = { type: 'ok', value: 1 } as const;

/** Runs a client process with this step function, and returns what its listener received. */
async function runProcess(
  step: ClientMachine['step'],
  act: (process: ClientProcess) => void = () => {},
): Promise<readonly string[]> {
  const cluster = new FakeCluster();
  const received: string[] = [];
  await cluster.run((finish) => {
    const process = new ClientProcess(processId(3), { step }, cluster.world, {
      completed: (outcome) => void received.push(outcome.type),
      misbehaved: (text) => void received.push(text),
    });
    process.invoke(call);
    act(process);
    cluster.world.after(milliseconds(100), finish);
  });
  return received;
}

describe('a client process', () => {
  it('completes as info and reports the error when its state machine throws', async () => {
    const received = await runProcess(() => {
      throw new Error('oops');
    });
    expect(received).toMatchInlineSnapshot(`
      [
        "The client threw an exception while handling the invoke event: oops",
        "info",
      ]
    `);
  });

  it('reports a second completion of the same operation', async () => {
    const received = await runProcess((_now, _input, effects) => {
      effects.complete(ok);
      effects.complete(ok);
    });
    expect(received).toMatchInlineSnapshot(`
      [
        "ok",
        "The client completed an operation that was not in progress.",
      ]
    `);
  });

  it('has named timers that can be reset and cleared', async () => {
    const received = await runProcess((_now, input, effects) => {
      if (input.kind === 'timer') return effects.complete({ ...ok, value: input.timer });
      effects.setTimer('a', milliseconds(5));
      effects.setTimer('a', milliseconds(20));
      effects.setTimer('b', milliseconds(10));
      effects.clearTimer('b');
    });
    expect(received).toEqual(['ok']);
  });

  it('receives neither replies nor timers after it is closed', async () => {
    const inputs: string[] = [];
    const received = await runProcess(
      (_now, input, effects) => {
        inputs.push(input.kind);
        effects.request(1, nodeId('n1'), { type: 'read', key: 'k', value: null });
        effects.setTimer('a', milliseconds(5));
      },
      (process) => process.close(),
    );
    expect({ inputs, received }).toEqual({ inputs: ['invoke'], received: [] });
  });
});

describe('an input that is queued during a step', () => {
  it('is dropped if that step closes the process', () => {
    const inputs: string[] = [];
    const step: ClientMachine['step'] = (_now, input, effects) => {
      inputs.push(input.kind);
      effects.complete(ok);
    };
    const process: ClientProcess = new ClientProcess(processId(3), { step }, new FakeCluster().world, {
      completed: () => {
        process.invoke(call);
        process.close();
      },
      misbehaved: () => {},
    });
    process.invoke(call);
    expect(inputs).toEqual(['invoke']);
  });
});
