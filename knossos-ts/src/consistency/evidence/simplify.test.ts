import { expect, test } from 'vitest';
import type { Edge, EdgeRule } from './edges.ts';
import { simplifyCycle } from './simplify.ts';

const edge = (from: number, to: number, rule: EdgeRule, ...because: Edge[]): Edge => ({
  from,
  to,
  rule,
  why: '',
  because,
});

test('an order that is among its own premises is replaced by that premise', () => {
  const selfCiting = edge(2, 3, 'read-before-overwrite', edge(1, 2, 'reads-from'), edge(2, 3, 'session'));
  const back = edge(4, 2, 'reads-from');

  expect(simplifyCycle([selfCiting, edge(3, 4, 'session'), back])).toEqual([edge(2, 4, 'session'), back]);
});
