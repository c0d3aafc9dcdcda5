import { expect, test } from 'vitest';
import { nodeNames } from '../../core/ids.ts';
import type { QuietPoint } from '../../core/store-commands.ts';
import { instant, seconds } from '../../core/time.ts';
import { Attempts } from '../../protocol/attempts.ts';
import { QuietPointCall } from './quiet-point.ts';

const dump = { objects: {}, position: 0, group: '', leads: true };
const internal = { error: 'cache lookup failed', isRefused: false, isInternal: true };

/** Takes a quiet point on one node, which gives its answers in turn and then repeats the last one. */
function poll(answers: readonly object[], options = {}): unknown {
  const attempts = new Attempts();
  attempts.beginOperation();
  const request = { settlesFor: seconds(0.02), within: seconds(60) };
  const call = new QuietPointCall(
    { request, nodes: nodeNames(1), attempts, expected: undefined, ...options },
    instant(0),
  );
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

test.each([
  ['is missed if it had an hour to live', 3600, 0, ['session']],
  ['may be gone once its time has passed', 50, 0, []],
  ['may be gone after a clock has jumped past its time', 3600, 3600, []],
])('an object %s', (_, expiresIn, lead, missed) => {
  const expected = { objects: { session: { value: '1', expiresIn: String(expiresIn) } }, askedAt: seconds(-60) };
  expect(poll([dump], { expected, clockLead: () => seconds(lead) })).toMatchObject({
    changes: missed.map((object) => ({ object })),
    digests: missed.length > 0 ? {} : { session: null },
  });
});

test('the remaining time of an object is no change, and an object that is about to expire is not compared', () => {
  const answer = (left: number) => ({
    ...dump,
    objects: { session: { value: '1', expiresIn: String(left) }, lock: { value: String(left), expiresIn: '2' } },
  });
  expect(poll([answer(90), answer(89), answer(88)])).toEqual(
    expect.objectContaining({ end: 'agreed', since: 0, digests: { session: { value: '1' }, lock: null } }),
  );
});

test('an internal error persists although the end of its long text varies', () => {
  const answers = Array.from({ length: 100 }, (_, index) => ({ ...internal, error: `${'e'.repeat(400)} at ${index}` }));
  expect(poll(answers)).toMatchObject({ internal: { node: 'n1' } });
});

test.each([
  [8, 3, undefined],
  [60, 45, true],
])('of %i changes, the rules get five, and the report %i more', (count, further, hasMoreDifferences) => {
  const objects = Object.fromEntries(Array.from({ length: count }, (_, index) => [`k${index}`, { value: '1' }]));
  const point = poll([dump], { expected: { objects, askedAt: instant(0) } }) as QuietPoint;
  expect([point.changes.length, point.further?.length, point.hasMoreDifferences]).toEqual([
    5,
    further,
    hasMoreDifferences,
  ]);
});

const thirty = (answer: object) => Array.from({ length: 30 }, () => answer);

const atPosition = (position: unknown) => ({
  expected: { objects: { key: { value: '1' } }, askedAt: 0, positions: new Map([['', position]]) },
});

test('a node that is behind its earlier position gets the whole time to load its data', () => {
  const loading = Array.from({ length: 30 }, () => dump);
  const loaded = { ...dump, objects: { key: { value: '1' } }, position: 7 };
  expect(poll([...loading, loaded], atPosition(7))).toMatchObject({ end: 'agreed', changes: [] });
  expect(poll([dump], atPosition('epoch 1'))).toMatchObject({ end: 'caught-up', changes: [{ object: 'key' }] });
});

test.each([
  [7, 7],
  ['9', '10'],
  ['0/1A', '0/1A'],
])('after the position %o, data that is missing at %o is not waited for', (earlier, position) => {
  const lacking = Array.from({ length: 30 }, () => ({ ...dump, position }));
  const late = { ...dump, objects: { key: { value: '1' } }, position };
  expect(poll([...lacking, late], atPosition(earlier))).toMatchObject({ end: 'caught-up' });
});

test('a trial gives up on dumps that stay wrong, but not on a node that is still away', () => {
  const request = { settlesFor: seconds(0.02), within: seconds(60), givesUpAfter: seconds(1) };
  const options = { request, ...atPosition(undefined) };
  const lacking = { ...dump, position: undefined };
  const whole = { ...lacking, objects: { key: { value: '1' } } };
  expect(poll([...thirty(lacking), whole], options)).toMatchObject({ end: 'deadline', changes: [{ object: 'key' }] });
  expect(poll([...thirty({ error: 'down', isRefused: true }), whole], options)).toMatchObject({ end: 'agreed' });
});

test.each([
  ['data changed (missing object)', 'deadline'],
  ['data changed (list items)', 'agreed'],
])('if the search knows %j, the wait for a missing key ends as %s', (name, end) => {
  const request = { settlesFor: seconds(0.02), within: seconds(600), known: [name] };
  const lacking = { ...dump, position: undefined };
  const whole = { ...lacking, objects: { key: { value: '1' } } };
  expect(poll([...thirty(lacking), whole], { request, ...atPosition(undefined) })).toMatchObject({ end });
});

test('while one node gives no dump, the others are asked only once a second', () => {
  const attempts = new Attempts();
  attempts.beginOperation();
  const request = { settlesFor: seconds(0.02), within: seconds(60) };
  const call = new QuietPointCall({ request, nodes: nodeNames(2), attempts, expected: undefined }, instant(0));
  const state = { now: 0, pause: 0, result: undefined as unknown, asked: [] as string[] };
  const open: [attempt: unknown, node: string][] = [];
  const effects = {
    setTimer: (_: string, time: number) => (state.pause = time),
    clearTimer: () => {},
    request: (attempt: unknown, node: string) => open.push([attempt, node]) && state.asked.push(node),
    complete: ({ value }: { value: unknown }) => (state.result = value),
  };
  const step = (input: object) => call.step(instant(state.now), input as never, effects as never);
  for (let count = 0; count < 100 && state.result === undefined; count++, state.now += state.pause) {
    step({ kind: count === 0 ? 'invoke' : 'timer' });
    for (const [attempt, node] of open) {
      const result = node === 'n2' && state.now < seconds(0.5) ? { error: 'loading', isRefused: true } : dump;
      step({ kind: 'response', attempt, body: { result } });
    }
    open.length = 0;
  }
  expect(state.result).toMatchObject({ end: 'agreed', nodes: ['n1', 'n2'] });
  expect(state.asked.filter((node) => node === 'n1')).toHaveLength(3);
});

test('a trial gives up on a silent node, but waits for one that refuses', () => {
  const request = { settlesFor: seconds(0.02), within: seconds(180), givesUpAfter: seconds(2) };
  const endOf = (isRefused: boolean) => poll([{ error: 'no dump', isRefused }], { request });
  expect([endOf(false), endOf(true)]).toMatchObject([{ end: 'unsettled' }, { end: 'deadline' }]);
});
