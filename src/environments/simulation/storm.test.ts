import { expect, test } from 'vitest';
import { nodeNames } from '../../core/ids.ts';
import type { ProtocolTypes, Machine } from '../../protocol/protocol.ts';
import type { AnyProtocolSystem } from '../../protocol/system.ts';
import { ledger } from '../../../tests/fixtures/ledger.ts';
import { seconds } from '../../core/time.ts';
import { simulation } from './simulation.ts';

/** A system that sends one message on a timer and responds to every message with `echoes` more. */
const echoing = (echoes: number): AnyProtocolSystem => ({
  ...ledger,
  protocol: {
    name: 'echoing',
    start: (_now, { self, nodes }, _records, effects): Machine<ProtocolTypes> => {
      effects.setTimer('first', seconds(0.1));
      const [other] = nodes.filter((node) => node !== self);
      return {
        step: (_at, input, out) => {
          if (other === undefined || input.kind === 'request') return;
          const count = input.kind === 'timer' ? 1 : echoes;
          for (let sent = 0; sent < count; sent++) out.send(other, { type: 'echo' });
        },
        inspect: () => ({ role: 'echo' }),
        peek: () => null,
      };
    },
  },
});

const run = async (echoes: number): Promise<{ readonly finished: boolean; readonly kinds: readonly string[] }> => {
  const nodes = nodeNames(2);
  const deployment = {
    system: echoing(echoes),
    options: { bug: null, values: {} },
    bug: null,
    nodes,
    seed: 1,
    directory: null,
  };
  const cluster = await simulation({ stormLimit: 20_000 }).deploy(deployment, new AbortController().signal);
  let finished = false;
  await cluster.run((finish) => {
    cluster.world.after(seconds(10), () => {
      finished = true;
      finish();
    });
  });
  return { finished, kinds: cluster.findings().map(({ kind }) => kind) };
};

test('aborts the run with a storm finding if nodes respond to each message with two', async () => {
  expect(await run(2)).toEqual({ finished: false, kinds: ['storm'] });
});

test('finishes the run if nodes respond to each message with one', async () => {
  expect(await run(1)).toEqual({ finished: true, kinds: [] });
});
