import { expect, test } from 'vitest';
import { faultClass } from './marks.ts';
import { marksStyle } from './style/marks.ts';

const kinds = ['partition', 'kill', 'pause', 'clock', 'packets', 'disk', 'membership'];

/** Returns the CSS declarations of a selector, without whitespace. */
const ruleOf = (selector: string): string =>
  new RegExp(`(?<![\\w.-])${selector.replaceAll('.', String.raw`\.`)} \\{([^}]*)\\}`)
    .exec(marksStyle)?.[1]
    ?.replaceAll(/\s+/g, '') ?? '';

test('every kind of fault has its own class, and unknown kinds share one', () => {
  expect(kinds.map(faultClass)).toEqual(kinds.map((kind) => `k-${kind}`));
  expect(faultClass('meteor')).toBe('k-other');
});

test('every kind of fault has a color and a distinct swatch', () => {
  const looks = kinds.map((kind) => [ruleOf(`.k-${kind}`), ruleOf(`.swatch.k-${kind}`)].join(' '));
  for (const look of looks) expect(look).toMatch(/^--c:var\(--[\w-]+\);/);
  expect(new Set(looks).size).toBe(kinds.length);
  expect(marksStyle).not.toMatch(/\.k-[\w-]+ \{\s*--c: var\(--bad/);
});
