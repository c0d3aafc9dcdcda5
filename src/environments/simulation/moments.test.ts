import { expect, test } from 'vitest';
import { seeded } from '../../core/random.ts';
import { InputWaiter } from './moments.ts';
import { stepOf } from './testing/steps.ts';

test('a rare kind of input is awaited as often as a frequent one, and the latest call gets it', () => {
  const counts = { vote: 0, append: 0 };
  for (let seed = 0; seed < 400; seed++) {
    const moments = new InputWaiter();
    for (let count = 0; count < 50; count++) moments.passed(stepOf({ type: 'append' }));
    moments.passed(stepOf({ type: 'vote' }, { node: 'n2', from: 'n1' }));
    const seen: string[] = [];
    moments.await(seeded(`first ${seed}`), () => seen.push('first'));
    moments.await(seeded(seed), (nodes) => seen.push(nodes.join(' ')));
    // Up to three are let pass.
    for (let count = 0; count < 4; count++) moments.passed(stepOf({ type: 'vote' }, { node: 'n2', from: 'n1' }));
    if (seen.length === 1) counts.vote++;
    for (let count = 0; count < 4; count++) moments.passed(stepOf({ type: 'append' }));
    expect(seen).toEqual([seen[0]]);
    expect(['n1 n2', 'n2 n1']).toContain(seen[0]);
    if (seen[0] === 'n1 n2') counts.append++;
  }
  expect(counts.vote + counts.append).toBe(400);
  expect(Math.min(counts.vote, counts.append)).toBeGreaterThan(150);
});

test('nothing is awaited before anything was seen', () => {
  const moments = new InputWaiter();
  moments.await(seeded(1), () => expect.unreachable());
  moments.passed(stepOf({ type: 'vote' }));
});
