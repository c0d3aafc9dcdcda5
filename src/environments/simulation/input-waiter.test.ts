import { expect, test } from 'vitest';
import { seeded } from '../../core/random.ts';
import { InputWaiter } from './input-waiter.ts';
import { makeStep } from './testing/steps.ts';

test('waits for rare and common inputs equally often, and notifies only the latest caller', () => {
  const counts = { vote: 0, append: 0 };
  for (let seed = 0; seed < 400; seed++) {
    const waiter = new InputWaiter();
    for (let count = 0; count < 50; count++) waiter.onStep(makeStep({ type: 'append' }));
    waiter.onStep(makeStep({ type: 'vote' }, { node: 'n2', from: 'n1' }));
    const seen: string[] = [];
    waiter.await(seeded(`first ${seed}`), () => seen.push('first'));
    waiter.await(seeded(seed), (nodes) => seen.push(nodes.join(' ')));
    // Up to three inputs are skipped.
    for (let count = 0; count < 4; count++) waiter.onStep(makeStep({ type: 'vote' }, { node: 'n2', from: 'n1' }));
    if (seen.length === 1) counts.vote++;
    for (let count = 0; count < 4; count++) waiter.onStep(makeStep({ type: 'append' }));
    expect(seen).toEqual([seen[0]]);
    expect(['n1 n2', 'n2 n1']).toContain(seen[0]);
    if (seen[0] === 'n1 n2') counts.append++;
  }
  expect(counts.vote + counts.append).toBe(400);
  expect(Math.min(counts.vote, counts.append)).toBeGreaterThan(150);
});

test('does not wait before it has seen any input', () => {
  const waiter = new InputWaiter();
  waiter.await(seeded(1), () => expect.unreachable());
  waiter.onStep(makeStep({ type: 'vote' }));
});
