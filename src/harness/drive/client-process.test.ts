import { describe, expect, it } from 'vitest';
import { nodeId, processId } from '../../core/ids.ts';
import { milliseconds } from '../../core/time.ts';
import type { ClientMachine } from '../../protocol/client.ts';
import { ClientProcess } from './client-process.ts';
import { guard } from './guarded.ts';
import { FakeCluster } from '../testing/fake-cluster.ts';

const call = { f: 'read', key: 'k', value: null };
const ok = { type: 'ok', value: 1 } as const;

/** Runs a client process with this step function, and returns what its listener received. */
async function heardOf(
  step: ClientMachine['step'],
  act: (process: ClientProcess) => void = () => {},
): Promise<readonly string[]> {
  const cluster = new FakeCluster();
  const heard: string[] = [];
  await cluster.run((finish) => {
    const process = new ClientProcess(processId(3), { step }, cluster.world, {
      completed: (outcome) => void heard.push(outcome.type),
      misbehaved: (text) => void heard.push(text),
    });
    process.invoke(call);
    act(process);
    cluster.world.after(milliseconds(100), finish);
  });
  return heard;
}

describe('a client process', () => {
  it('completes as info and reports the error when its state machine throws', async () => {
    const heard = await heardOf(() => {
      throw new Error('oops');
    });
    expect(heard).toMatchInlineSnapshot(`
      [
        "The client threw an exception while handling the invoke event: oops",
        "info",
      ]
    `);
  });

  it('reports a second completion of the same operation', async () => {
    const heard = await heardOf((_now, _input, effects) => {
      effects.complete(ok);
      effects.complete(ok);
    });
    expect(heard).toMatchInlineSnapshot(`
      [
        "ok",
        "The client completed an operation that was not in progress.",
      ]
    `);
  });

  it('has named timers that can be reset and cleared', async () => {
    const heard = await heardOf((_now, input, effects) => {
      if (input.kind === 'timer') return effects.complete({ ...ok, value: input.timer });
      effects.setTimer('a', milliseconds(5));
      effects.setTimer('a', milliseconds(20));
      effects.setTimer('b', milliseconds(10));
      effects.clearTimer('b');
    });
    expect(heard).toEqual(['ok']);
  });

  it('receives neither replies nor timers after it is closed', async () => {
    const inputs: string[] = [];
    const heard = await heardOf(
      (_now, input, effects) => {
        inputs.push(input.kind);
        effects.request(1, nodeId('n1'), { type: 'read', key: 'k', value: null });
        effects.setTimer('a', milliseconds(5));
      },
      (process) => process.close(),
    );
    expect({ inputs, heard }).toEqual({ inputs: ['invoke'], heard: [] });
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

describe('the guard', () => {
  it('catches an error, reports it once, and calls nothing afterwards', () => {
    const failures: unknown[] = [];
    const calls: number[] = [];
    const safe = guard((error) => void failures.push(error));
    const callback = safe((number: number) => {
      calls.push(number);
      if (number === 2) throw new Error('two');
    });
    for (const number of [1, 2, 3]) callback(number);
    expect(calls).toEqual([1, 2]);
    expect(failures).toEqual([new Error('two')]);
  });
});
