import { expect, test } from 'vitest';
import { isolationLevel } from './sql.ts';

test.each([
  ['strict-serializable', 'auto', 'serializable'],
  ['repeatable-read', 'auto', 'serializable'],
  ['snapshot-isolation', 'auto', 'repeatable read'],
  ['read-committed', 'auto', 'read committed'],
  ['serializable', 'read committed', 'read committed'],
])('%s with level=%s runs at %s', (claim, level, expected) => {
  expect(isolationLevel({ host: 'h', port: 1, url: '', node: 'n1', claims: [claim], options: { level } })).toBe(
    expected,
  );
});
