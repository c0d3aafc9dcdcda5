import { expect, test } from 'vitest';
import { fakeSeedResult } from '../testing/seed-results.ts';
import { AvoidedCommands } from './avoided-commands.ts';

const comparisons = { stable: 0, idle: 0, replicas: 0, rejected: 0, verify: 0, skipped: 0 };

/** A seed with one burst of these kinds. It has failed if it has a symptom. */
const seed = (kinds: string, symptom?: string, accepted = {}, commands = 100) =>
  fakeSeedResult(1, {
    ...(symptom !== undefined && { kind: 'violated', identity: symptom }),
    commandTally: {
      counts: { commands, accepted, comparisons },
      bursts: Object.fromEntries(kinds.split(' ').map((kind) => [kind, 1])),
      suspects: kinds.split(' '),
    },
  });

function after(...results: ReturnType<typeof seed>[]) {
  const avoided = new AvoidedCommands();
  for (const result of results) avoided.add(result);
  return avoided;
}

const repeated = [seed('push pop'), seed('push sort', 'order'), seed('push pop sort', 'order')];

test('the command that precedes repeated failures is blamed, and not one that passing seeds send too', () => {
  expect(after(...repeated).kinds).toEqual(['sort']);
});

test('one failure blames nothing, and neither do two with different symptoms', () => {
  expect(after(seed('sort', 'order'), seed('sort', 'hang')).kinds).toEqual([]);
});

test('the kind that makes up most commands is not blamed', () => {
  const failure = seed('push', 'order', { push: 9, pop: 1 });
  expect(after(failure, failure).kinds).toEqual([]);
});

test('a kind is sent again once a seed had nothing to send without it', () => {
  const failure = seed('create', 'order', { create: 1, push: 9 });
  const avoided = after(failure, failure);
  expect(avoided.apply({ seed: 1, workload: 'commands' } as never).set).toEqual({ 'workload.avoid': 'create' });
  avoided.add(seed('setting', undefined, {}, 2));
  expect(avoided.kinds).toEqual([]);
});

test('a symptom with two causes blames both', () => {
  const causes = ['sort', 'move', 'sort', 'move'].map((kind) => seed(kind, 'order'));
  expect(after(...causes).kinds).toEqual(['move', 'sort']);
});

test('a wrong guess is withdrawn if the failure returns without that command', () => {
  const first = [seed('sort'), seed('trim sort', 'order'), seed('trim sort', 'order')];
  expect(after(...first).kinds).toEqual(['trim']);
  expect(after(...first, seed('sort', 'order')).kinds).toEqual(['sort']);
});

const request = (number: number, set = {}) => ({ system: 'lists', seed: number, workload: 'commands', set });

test('most seeds leave the command out, and a seed keeps the request with which it has started', () => {
  const avoided = new AvoidedCommands();
  const numbers = Array.from({ length: 100 }, (_, index) => index);
  const count = (offset: number) =>
    numbers.filter((one) => avoided.apply(request(offset + one)).set?.['workload.avoid'] === 'sort').length;
  expect(count(0)).toBe(0);
  for (const result of repeated) avoided.add(result);
  expect(count(0)).toBe(0);
  expect(avoided.omitted).toEqual([]);
  expect(count(100)).toBeGreaterThan(60);
  expect(avoided.omitted).toEqual(['sort']);
  expect(count(100)).toBeLessThan(90);
});

test("the user's own choice stays", () => {
  const requests = [1, 2, 3, 4].map((number) => request(number, { avoid: 'none' }));
  expect(requests.map((one) => after(...repeated).apply(one))).toEqual(requests);
});

test('several commands that share a symptom are each blamed after one failure', () => {
  expect(after(...['blpop', 'brpop', 'blmove'].map((kind) => seed(kind, 'stall'))).kinds).toEqual([
    'blmove',
    'blpop',
    'brpop',
  ]);
});

test('a frequent kind is blamed after many failures, and is then rarely sent', () => {
  const failure = seed('pipeline', 'stall', { pipeline: 4, push: 6 });
  expect(after(failure, failure).kinds).toEqual([]);
  const avoided = after(...Array.from({ length: 20 }, () => failure));
  const requests = Array.from({ length: 200 }, (_, index) => avoided.apply(request(index)));
  expect(requests.filter(({ set }) => set?.['workload.avoid'] === undefined).length).toBeLessThan(25);
});

test('a seed keeps at least half of its commands, however many symptoms there are', () => {
  const accepted = { add: 1, move: 1, rename: 1, remove: 1 };
  const failures = Object.keys(accepted).map((kind) => seed(kind, `${kind} fails`, accepted));
  expect(after(...failures, ...failures).kinds).toEqual(['add', 'move']);
});
