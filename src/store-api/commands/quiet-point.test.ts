import { expect, test } from 'vitest';
import { nodeNames } from '../../core/ids.ts';
import { instant, seconds } from '../../core/time.ts';
import { Attempts } from '../../protocol/attempts.ts';
import { QuietPointCall } from './quiet-point.ts';

const dump = { objects: {}, position: 0, group: '', leads: true };
const internal = { error: 'cache lookup failed', isRefused: false, isInternal: true };

/** Takes a quiet point on one node, which gives its answers in turn and then repeats the last one. */
function poll(answers: readonly object[]): unknown {
  const attempts = new Attempts();
  attempts.beginOperation();
  const request = { settlesFor: seconds(0.02), within: seconds(60) };
  const call = new QuietPointCall({ request, nodes: nodeNames(1), attempts, expected: undefined }, instant(0));
  const state = { now: 0, pause: 0, attempt: undefined as unknown, result: undefined as unknown };
  const effects = {
    setTimer: (_: string, time: number) => (state.pause = time),
    clearTimer: () => {},
    request: (attempt: unknown) => (state.attempt = attempt),
    complete: ({ value }: { value: unknown }) => (state.result = value),
  };
  const step = (input: object) => call.step(instant(state.now), input as never, effects as never);
  for (let count = 0; count < 100 && state.result === undefined; count++) {
    step({ kind: count === 0 ? 'invoke' : 'timer' });
    step({ kind: 'response', attempt: state.attempt, body: { result: answers[count] ?? answers.at(-1) } });
    state.now += state.pause;
  }
  return state.result;
}

test('an internal error that goes away is not reported', () => {
  expect(poll([internal, internal, dump])).toEqual(expect.not.objectContaining({ internal: expect.anything() }));
  expect(poll([internal, internal, dump])).toMatchObject({ end: 'agreed' });
});

test('an internal error that persists ends the quiet point', () => {
  expect(poll([internal])).toMatchObject({ end: 'unsettled', internal: { node: 'n1', error: internal.error } });
});
