import { expect, test, vi } from 'vitest';

// Another test in this process may have made the word `password` itself a known secret.
vi.resetModules();
const { hidePrivateText, hideStartDetails } = await import('./private-text.ts');

test.each([
  ['requirepass "two words"\nmasterauth abc', 'requirepass "[redacted]"\nmasterauth [redacted]'],
  [
    "['--requirepass', 'abc'], { requirepass: 'abc' }",
    "['--requirepass', '[redacted]'], { requirepass: '[redacted]' }",
  ],
  ['sentinel auth-pass main abc', 'sentinel auth-pass main [redacted]'],
  ['password: hunter2', 'password: [redacted]'],
  ['password=$2a$10$abc', 'password=[redacted]'],
  [`at file://${import.meta.filename}:3`, 'at file:///path/to/private-text.test.ts:3'],
])('%j is hidden', (text, hidden) => expect(hidePrivateText(text)).toBe(hidden));

test.each([
  'initdb --pwfile password --no-sync',
  'echo "$PGPASSWORD" >password',
  "master_password = '$PASSWORD', x",
  'GET /v3/kv/range http://127.0.0.1/a/b /usr/lib/x /tmp/data/n1/conf',
])('%j stays, because a start script needs it', (text) => expect(hidePrivateText(text)).toBe(text));

test("a start loses its secrets, and its program's folder", () => {
  const start = { node: 'n1', folder: '/tmp/data/n1', client: '127.0.0.1:7701', files: { conf: 'token = abc' } };
  const command = [process.execPath, '--requirepass', 'abc', '--password=abc', '--port', '1'];
  expect(hideStartDetails({ ...start, command, environment: { PGPASSWORD: 'a b', MODE: 'x' } })).toEqual({
    ...start,
    command: ['node', '--requirepass', '[redacted]', '--password=[redacted]', '--port', '1'],
    environment: { PGPASSWORD: '[redacted]', MODE: 'x' },
    files: { conf: 'token = [redacted]' },
  });
});
