import { expect, test } from 'vitest';
import { seconds } from '../../core/time.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import { formatMissingProgram } from '../../core/logs/log-lines.ts';
import { UsageError } from '../../core/errors.ts';
import { StoreStartError, addStuckServices, explainStartFailure } from './store-start.ts';
import {
  NodeStartError,
  type StartFailure,
  classifyExit,
  classifyTimeout,
  describeLikelyCause,
} from './start-failure.ts';

/** `end` is an exit code, or the client's last error. */
const failureOf = (end: number | string, log: string): StartFailure => ({
  node: 'n1',
  problem:
    typeof end === 'number'
      ? classifyExit({ code: end, how: `exited with code ${end}` })
      : classifyTimeout(seconds(30), end),
  log,
});

const explain = (end: number | string, log: string, system: Partial<StoreSystem> = {}): string =>
  explainStartFailure(failureOf(end, log), { kind: 'tcp', host: 'n1', port: 80 }, {
    origin: { kind: 'launched' },
    ...system,
  } as StoreSystem);

test('leads with the cause, and keeps the exit code and the log', () => {
  expect(explain(1, "Error: EROFS: read-only file system, open '/srv/db/log'")).toMatchInlineSnapshot(`
    "n1 did not start, probably because it writes to /srv/db/log, which is read-only. Add its data folder to the store, as in data: ['/srv/db'].
    It exited with code 1: Error: EROFS: read-only file system, open '/srv/db/log'
    Its log ends with
        Error: EROFS: read-only file system, open '/srv/db/log'"
  `);
});

test('recognizes the usual mistakes', () => {
  const causes = [
    [1, 'mkdir /srv/db: read-only file system'],
    [1, '/entry.sh: 3: cannot create /srv/db/log: Permission denied'],
    [1, 'exec /entry.sh: no such file or directory'],
    [1, 'exec /kv: exec format error'],
    [126, 'sh: 1: ./kv: Permission denied'],
    [127, 'kv: error while loading shared libraries: libssl.so.3'],
    [2, 'flag provided but not defined: -peer\nUsage of kv:'],
    ['read failed: 404', 'up'],
    [0, 'started in the background'],
    ['connect ECONNREFUSED', 'listening on 127.0.0.1:80'],
  ].map(([end = '', log]) => explain(end, String(log)).split('\n')[0]);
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
  const failures = [failureOf(1, 'Error: boom'), failureOf('read failed: 503', 'lookup n2: no such host')];
  expect(failures.map((failure) => describeLikelyCause('n1', failure, { isCompose: false }))).toEqual([null, null]);
});

test('advises to install a store only if its program is missing', () => {
  const system = {
    name: 'kv',
    origin: { kind: 'launched', packages: ['kv-server'], launch: () => ({ command: [] }) },
  } as const;
  expect(explain(127, `${formatMissingProgram('kvd')}\n`, system)).toMatchInlineSnapshot(
    `"kv is not installed here: the program kvd was not found. On Debian, run: apt-get install kv-server. Or use --env docker to run it in containers."`,
  );
  expect(explain(1, 'ENOENT: kv.conf', system)).toMatchInlineSnapshot(`
    "n1 did not start: it exited with code 1: ENOENT: kv.conf
    Its log ends with
        ENOENT: kv.conf"
  `);
});

test('puts a stuck service first only if the node may be waiting for it', () => {
  const errors = [
    new UsageError('n1 timed out.', { cause: new NodeStartError(failureOf('timeout', '')) }),
    new UsageError('n1 exited.', { cause: new NodeStartError(failureOf(1, 'n2 did not respond')) }),
    new StoreStartError('init', 'init exited.'),
  ];
  for (const error of errors) addStuckServices(error, [{ name: 'init', text: 'The job init has not finished.' }]);
  expect(errors.map(({ message }) => message)).toMatchInlineSnapshot(`
    [
      "The project did not start. The job init has not finished.
    Its log goes to nodes/service-init.
    That may be why n1 timed out.",
      "n1 exited.
    The job init has not finished.
    Its log goes to nodes/service-init.",
      "init exited.",
    ]
  `);
});
