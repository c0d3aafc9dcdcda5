import { afterAll, expect, test, vi } from 'vitest';

// Other test files in this thread may have added secrets.
vi.resetModules();
const { addSecrets } = await import('./secrets.ts');
const { hideCredentials } = await import('./hide-credentials.ts');
afterAll(() => void vi.resetModules());

test.each([
  ['db --password hunter2 --port 1', 'db --password [redacted] --port 1'],
  ["['db', '--password', 'hunter2', '--port']", "['db', '--password', '[redacted]', '--port']"],
  ["env 'DB_PASSWORD=one two;three' db", "env 'DB_PASSWORD=[redacted]' db"],
  ['{ "token": "one two", "a": 1 }', '{ "token": "[redacted]", "a": 1 }'],
  ['started with password=hunter2, port=1', 'started with password=[redacted], port=1'],
  ['ENCRYPTION_KEY=abc', 'ENCRYPTION_KEY=[redacted]'],
  ['APP_KEY: abc', 'APP_KEY: [redacted]'],
  ['{ masterKey: "abc", key: "k1" }', '{ masterKey: "[redacted]", key: "k1" }'],
  ['postgres://app:hunter2@db/x', 'postgres://app:[redacted]@db/x'],
  ['authorization: Bearer abc.def.ghi', 'authorization: Bearer [redacted]'],
  ['const token = String(1 + 1);', 'const token = String(1 + 1);'],
])('%s', (text, expected) => {
  expect(hideCredentials(text)).toBe(expected);
});

test('a known secret that is also the name of a credential does not uncover its value', () => {
  addSecrets(['passphrase']);
  expect(hideCredentials('db --passphrase hunter2')).toBe('db --[redacted] [redacted]');
});
