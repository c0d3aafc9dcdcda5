import { expect, test } from 'vitest';
import type { NodeId } from '../../../core/ids.ts';
import type { Json } from '../../../core/json.ts';
import type { Instant } from '../../../core/time.ts';
import type { Done } from '../../../environments/faults.ts';
import { pollReplicas } from './convergence.ts';
import type { Mark } from '../../history/marks.ts';

/** Polls nodes that return these values for x, one per pass, repeating the last. `'silent'` stands for an error, and `'abstains'` for undefined. */
function play(answers: { readonly [node: string]: readonly Json[] }, passes: number, needsOwner = false) {
  const marks: Mark[] = [];
  const waiting: (() => void)[] = [];
  const ended: true[] = [];
  const asked = new Map<string, number>();
  const { unowned } = pollReplicas({
    needsOwner,
    nodes: Object.keys(answers) as NodeId[],
    keys: ['x'],
    world: { now: () => 0 as Instant, after: (_delay, fire) => (waiting.push(fire), () => {}) },
    until: 0 as Instant,
    faults: {
      peek: (node: NodeId, _key: string, answer: Done<Json | undefined>) => {
        const pass = asked.get(node) ?? 0;
        asked.set(node, pass + 1);
        const value = answers[node]?.[Math.min(pass, answers[node].length - 1)] ?? null;
        answer(
          value === 'silent'
            ? { ok: false, error: 'it is down' }
            : { ok: true, value: value === 'abstains' ? undefined : value },
        );
      },
    },
    mark: (mark) => marks.push(mark) as Instant,
    done: () => void ended.push(true),
  });
  for (let pass = 1; pass < passes; pass++) waiting.shift()?.();
  return {
    done: ended.length === 1,
    ...(needsOwner ? { unowned: unowned() } : {}),
    seen: marks.flatMap((mark) =>
      mark.mark === 'peek' ? [`${mark.round} ${mark.node} ${JSON.stringify(mark.values['x'])}`] : [],
    ),
  };
}

test('nodes are polled until they agree twice in a row, and all values are recorded', () => {
  expect(play({ n1: [2], n2: [1, 2] }, 9)).toEqual({
    done: true,
    seen: ['1 n1 2', '1 n2 1', '2 n1 2', '2 n2 2', '3 n1 2', '3 n2 2'],
  });
});

test('agreeing twice on different values is not enough', () => {
  expect(play({ n1: [1, 2], n2: [1, 2] }, 2).done).toBe(false);
  expect(play({ n1: [1, 2], n2: [1, 2] }, 3).done).toBe(true);
});

test('a node that abstains is left out of the comparison, but the others must still agree', () => {
  expect(play({ n1: ['abstains'], n2: [1] }, 2)).toEqual({
    done: true,
    seen: ['1 n1 undefined', '1 n2 1', '2 n1 undefined', '2 n2 1'],
  });
  expect(play({ n1: ['abstains'], n2: [1], n3: [2] }, 9).done).toBe(false);
});

test('a key for which every node abstains is absent', () => {
  expect(play({ n1: ['abstains'], n2: ['abstains'] }, 1).seen).toEqual(['1 n1 null', '1 n2 null']);
  expect(play({ n1: ['abstains'], n2: ['silent'] }, 1).seen).toEqual(['1 n1 undefined']);
});

test('in a store, a key for which every node abstains stays unknown until a node owns it', () => {
  const answers = { n1: ['abstains', 'abstains', 1] };
  expect(play(answers, 2, true)).toEqual({ done: false, unowned: ['x'], seen: ['1 n1 undefined', '2 n1 undefined'] });
  expect(play(answers, 4, true)).toMatchObject({ done: true, unowned: [] });
  expect(play({ ...answers, n2: ['silent'] }, 2, true).unowned).toEqual([]);
});

test('an unresponsive node is left out of the pass and prevents agreement', () => {
  expect(play({ n1: [1], n2: ['silent', 'silent', 1] }, 4)).toEqual({
    done: true,
    seen: ['1 n1 1', '2 n1 1', '3 n1 1', '3 n2 1', '4 n1 1', '4 n2 1'],
  });
  expect(play({ n1: [1], n2: ['silent'] }, 9).done).toBe(false);
});

test('responses that arrive after stop are ignored', () => {
  const marks: Mark[] = [];
  const answers: Done<Json>[] = [];
  const { stop } = pollReplicas({
    nodes: ['n1' as NodeId],
    keys: ['x'],
    world: { now: () => 0 as Instant, after: () => expect.unreachable('asked again') },
    until: 0 as Instant,
    faults: { peek: (_node, _key, answer) => void answers.push(answer) },
    mark: (mark) => marks.push(mark) as Instant,
    done: () => expect.unreachable('done'),
  });

  stop();
  answers[0]?.({ ok: true, value: 1 });

  expect([answers.length, marks]).toEqual([1, []]);
});

test('a sparing wait peeks only at the key that differs, and still ends with two full passes', () => {
  const waiting: (() => void)[] = [];
  const asked: string[] = [];
  let lagging = 1;
  pollReplicas({
    isSparing: true,
    nodes: ['n1', 'n2'] as NodeId[],
    keys: ['x', 'y'],
    world: { now: () => 0 as Instant, after: (_delay, fire) => (waiting.push(fire), () => {}) },
    due: 1e12 as Instant,
    until: 1e12 as Instant,
    faults: {
      peek: (node: NodeId, key: string, answer: Done<Json | undefined>) => {
        if (node === 'n2') asked.push(key);
        answer({ ok: true, value: node === 'n2' && key === 'x' ? lagging : 2 });
      },
    },
    mark: () => 0 as Instant,
    done: () => void asked.push('done'),
  });
  const step = (): string => (waiting.shift()?.(), asked.splice(0).join(' '));
  expect([step(), step()]).toEqual(['x y x', 'x']);
  lagging = 2;
  expect([step(), step()]).toEqual(['x x y', 'x y done']);
});
