import { expect, test } from 'vitest';
import { withOutput } from '../program-error.ts';
import { withLikelyCause } from './start-failure.ts';

const explain = (how: string, log: string): string | null =>
  withLikelyCause('n1', withOutput(`n1 did not start: it ${how}`, log), { isCompose: false, address: 'n1:80' });

test('leads with the cause, and keeps the exit code and the log', () => {
  expect(explain('exited with code 1', "Error: EROFS: read-only file system, open '/srv/db/log'"))
    .toMatchInlineSnapshot(`
    "n1 did not start, probably because it writes to /srv/db/log, which is read-only. Add its data folder to the store, as in data: ['/srv/db'].
    It exited with code 1: Error: EROFS: read-only file system, open '/srv/db/log'
    Its log ends with
        Error: EROFS: read-only file system, open '/srv/db/log'"
  `);
});

test('recognizes the usual mistakes', () => {
  const causes = [
    ['exited with code 1', 'mkdir /srv/db: read-only file system'],
    ['exited with code 1', '/entry.sh: 3: cannot create /srv/db/log: Permission denied'],
    ['exited with code 1', 'exec /entry.sh: no such file or directory'],
    ['exited with code 1', 'exec /kv: exec format error'],
    ['exited with code 126', 'sh: 1: ./kv: Permission denied'],
    ['exited with code 127', 'kv: error while loading shared libraries: libssl.so.3'],
    ['exited with code 2', 'flag provided but not defined: -peer\nUsage of kv:'],
    ['did not respond within 30 s (read failed: 404)', 'up'],
    ['exited with code 0', 'started in the background'],
    ['did not respond within 30 s (connect ECONNREFUSED)', 'listening on 127.0.0.1:80'],
  ].map(([how = '', log = '']) => explain(how, log)?.split('\n')[0]);
  expect(causes).toMatchInlineSnapshot(`
    [
      "n1 did not start, probably because it writes to /srv/db, which is read-only. Add its data folder to the store, as in data: ['/srv/db'].",
      "n1 did not start, probably because its user has no permission for /srv/db/log.",
      "n1 did not start, probably because its program or interpreter is not in the image. A script with CRLF line ends fails like this too.",
      "n1 did not start, probably because its program was built for another CPU, or is a script without a #! line.",
      "n1 did not start, probably because its program is not executable. Run chmod +x on it.",
      "n1 did not start, probably because a shared library is missing or too old.",
      "n1 did not start, probably because it rejects one of its arguments or settings.",
      "n1 did not start, probably because the client's read throws for a missing key. It must return null.",
      "n1 did not start, probably because its command ends at once. A server must stay in the foreground.",
      "n1 did not start, probably because nothing accepts connections at n1:80. Check ports.client, and that the server listens on that address.",
    ]
  `);
});

test('does not guess from an unknown error, or from the log of a node that answers', () => {
  expect(explain('exited with code 1', 'Error: boom')).toBeNull();
  expect(explain('did not respond within 30 s (read failed: 503)', 'lookup n2: no such host')).toBeNull();
});
