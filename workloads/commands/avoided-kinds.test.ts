import { expect, test } from 'vitest';
import { withoutAvoided } from './avoided-kinds.ts';

const file = { commands: ['push a', 'sort a'].map((value) => ({ value })), skipped: [] };
const avoid = (kind: string) => withoutAvoided({ generator: () => () => null }, [kind], file as never);

test("a user's file loses the commands of an avoided kind, and must have that kind", () => {
  expect(avoid('sort')).toEqual({ commands: [{ value: 'push a' }], skipped: ['1 avoided command'] });
  expect(() => avoid('srot')).toThrow('Did you mean sort?');
});
