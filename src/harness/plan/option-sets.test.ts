import { expect, test } from 'vitest';
import { UsageError } from '../../core/errors.ts';
import { nodeNames } from '../../core/ids.ts';
import type { Claim, System } from '../../protocol/system.ts';
import { systemOptionSets } from './option-sets.ts';

const claim: Claim = { model: 'linearizable', operations: ['read'], assumes: {}, live: () => [] };

const desk: Pick<System, 'options' | 'combinations' | 'claims'> = {
  options: [
    { name: 'drawers', summary: 'How many.', fallback: 3, range: [1, 9] },
    { name: 'wood', summary: 'Which.', fallback: 'oak', choices: ['ash', 'oak', 'elm'] },
    { name: 'lamp', summary: 'Whether.', fallback: 'on', choices: ['on', 'off'] },
  ],
  combinations: [{ drawers: 1, lamp: 'off' }, { drawers: 9 }],
  claims({ values }, nodes) {
    if (Number(values['drawers']) > nodes.length) throw new UsageError('This many drawers need more nodes.');
    return values['lamp'] === 'off' ? [] : [claim];
  },
};

test('option sets are the defaults, each alternative choice, and the declared combinations', () => {
  const titles = systemOptionSets(desk, nodeNames(9)).map(({ title }) => title);
  expect(titles).toEqual(['defaults', 'wood=ash', 'wood=elm', 'lamp=off', 'drawers=1 lamp=off', 'drawers=9']);
});

test('each option set has the claims that apply to it', () => {
  const claims = systemOptionSets(desk, nodeNames(9)).map((set) => set.claims.length);
  expect(claims).toEqual([1, 1, 1, 0, 0, 1]);
});

test('option sets that need more nodes are omitted, and other errors propagate', () => {
  expect(systemOptionSets(desk, nodeNames(5)).map(({ title }) => title)).not.toContain('drawers=9');
  const broken = { ...desk, claims: () => claimsOf() };
  expect(() => systemOptionSets(broken, nodeNames(5))).toThrow('a bug');
});

function claimsOf(): readonly Claim[] {
  throw new Error('a bug');
}
