import { expect, test } from 'vitest';
import { Turns } from './turns.ts';

/** Each session has the positions of its steps. `act` runs a step. Returns the positions in the order in which they ended. */
async function play(sessions: number[][], act: (position: number) => unknown = () => {}) {
  const turns = new Turns(sessions.keys());
  const ended: number[] = [];
  await Promise.all(
    sessions.map(async (positions, session) => {
      for (const position of positions) {
        await turns.wait(session, position);
        await act(position);
        ended.push(position);
      }
      turns.leave(session);
    }),
  );
  return ended;
}

test('the steps run in the order of their positions, which may have gaps', async () => {
  expect(await play([[1, 2, 7], [0, 4], [3]])).toEqual([0, 1, 2, 3, 4, 7]);
});

test('the other sessions go on while a step is blocked', async () => {
  const { promise, resolve } = Promise.withResolvers<void>();
  const ended = await play([[0, 1], [2]], (position) =>
    position === 0 ? promise : position === 2 && setImmediate(resolve),
  );
  expect(ended).toEqual([2, 0, 1]);
});
