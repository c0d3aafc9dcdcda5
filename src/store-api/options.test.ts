import { expect, test } from 'vitest';
import type { DescribedOption } from './definition.ts';
import { validateDefinition } from './validate-definition.ts';

function validate(option: Omit<DescribedOption, 'summary'>): string {
  const claim = ({ size }: { size?: unknown }) => (size === 'stale' ? 'sequential' : 'linearizable');
  try {
    validateDefinition({ name: 'kv', claim, client: () => ({}), options: { size: { ...option, summary: '' } } });
    return 'valid';
  } catch (error) {
    return (error as Error).message.replace('The field explored of the option size of the store kv ', '');
  }
}

test.each<[Omit<DescribedOption, 'summary'>, string]>([
  [{ value: 64, range: [1, 100], explored: [1, 100] }, 'valid'],
  [{ value: 0.5, explored: [0.25, 2] }, 'valid'],
  [{ value: false, explored: [true] }, 'valid'],
  [{ value: 64, explored: [] }, 'must be a list with at least one value.'],
  [{ value: 64, explored: 8 as never }, 'must be a list with at least one value.'],
  [{ value: 64, explored: ['8'] }, 'has "8", but the option takes a number.'],
  [{ value: 64, explored: [0.5] }, 'has 0.5, but the option takes a whole number.'],
  [{ value: 64, range: [1, 100], explored: [0] }, 'has 0, but the option takes a number from 1 to 100.'],
  [{ value: 'a', choices: ['a', 'b'], explored: ['c'] }, 'has "c", but the option takes one of a, b.'],
  [{ value: '', secret: true, explored: ['x'] }, 'is not allowed, because the option is a secret. Remove it.'],
  [
    { value: 'fresh', explored: ['stale'] },
    'has "stale", which changes what the store claims. Remove it, and test it with --set size=VALUE.',
  ],
])('the explored values of %j: %s', (option, expected) => expect(validate(option)).toBe(expected));

test('a misspelled field does not leave the option at its default', () => {
  expect(validate({ value: 64, explore: [8] } as never)).toContain('Did you mean explored?');
});
