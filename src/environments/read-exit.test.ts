import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readExit, readShutdownCrash } from './read-exit.ts';

const folder = join(import.meta.dirname, 'testdata/crashes');

function readRecorded(file: string, status?: string) {
  const [code, ...lines] = readFileSync(join(folder, file), 'utf8').split('\n');
  return readExit(status ?? Number(code), lines.join('\n'));
}

it('reads the kind, the position and the message from the output of real crashes', () => {
  const rows = readdirSync(folder)
    .filter((file) => file.endsWith('.txt'))
    .map((file) => {
      const { kind, status, position = '-', message = '-' } = readRecorded(file);
      return [file, kind, status, position, message].join(' | ');
    });
  expect(rows.join('\n')).toMatchInlineSnapshot(`
    "asan.txt | memory-error | 1 | kv.cpp:15 | ==4713==ERROR: AddressSanitizer: heap-use-after-free on address 0x602000000a50 at pc 0x55c401ffe978 bp 0x7ffd58b73d10 sp 0x7ffd58b73d08
    c-assert.txt | assertion | SIGABRT | kv.cpp:8 | kv: kv.cpp:8: int main(int, char**): Assertion \`name != "c-assert"' failed.
    c-segfault.txt | memory-error | SIGSEGV | - | -
    cpp-exception.txt | assertion | SIGABRT | - | terminate called after throwing an instance of 'std::runtime_error': snapshot missing
    glibc-double-free.txt | memory-error | SIGABRT | - | free(): double free detected in tcache 2
    glog-check-handled.txt | assertion | SIGABRT | kv.cpp:10 | Check failed: count == 7 (2 vs. 7) the log has a hole
    glog-check.txt | assertion | SIGABRT | kv.cpp:10 | Check failed: count == 7 (2 vs. 7) the log has a hole
    glog-fatal.txt | error | SIGABRT | kv.cpp:11 | disk stall detected
    glog-segfault-handled.txt | memory-error | SIGSEGV | - | -
    go-nil-in-module.txt | memory-error | 2 | log.go:3 | panic: runtime error: invalid memory address or nil pointer dereference
    go-panic.txt | assertion | 2 | kv.go:4 | panic: the log has a hole
    java-assert.txt | assertion | 1 | Kv.java:4 | Exception in thread "main" java.lang.AssertionError: the log has a hole
    java-null.txt | memory-error | 1 | Kv.java:5 | Exception in thread "main" java.lang.NullPointerException: Cannot invoke "String.length()" because "Kv.leader" is null
    node-assert.txt | assertion | 1 | kv.js:1 | AssertionError [ERR_ASSERTION]: the log has a hole
    node-error.txt | error | 1 | kv.js:1 | Error: no quorum
    python-assert.txt | assertion | 1 | kv.py:1 | AssertionError
    python-error.txt | error | 1 | kv.py:1 | KeyError: 'term'
    python-segfault.txt | memory-error | SIGSEGV | kv.py:1 | Fatal Python error: Segmentation fault
    redis-assert.txt | assertion | SIGABRT | debug.c:530 | ==> debug.c:530 '1 == 2' is not true
    redis-module-assert.txt | assertion | SIGABRT | module.c:2 | redis-server: module.c:2: RedisModule_OnLoad: Assertion \`!context' failed.
    redis-segfault.txt | memory-error | SIGSEGV | - | -
    rust-joined-panic.txt | assertion | 101 | kv.rs:1 | thread '<unnamed>' (5234) panicked at kv.rs:1:35: the log has a hole"
  `);
});

it.each(['redis-assert.txt', 'redis-module-assert.txt'])(
  'a crash of the crash handler does not hide the cause in %s',
  (file) => {
    expect(readRecorded(file, 'SIGSEGV')).toEqual({ ...readRecorded(file), kind: 'assertion', status: 'SIGSEGV' });
  },
);

const mysqlSignal = (signal: number): string =>
  [
    `2026-01-01T12:00:00Z UTC - mysqld got signal ${signal} ;`,
    'Thread pointer: 0x0',
    ...Array.from({ length: 30 }, (_, index) => ` #${index} 0x17b52b7 <unknown>`),
  ].join('\n');
const innodb = '2026-01-01T12:00:00.1Z 0 [ERROR] [MY-013183] [InnoDB]';

it.each([
  [mysqlSignal(11), 'memory-error', undefined],
  ['260101 12:00:00 [ERROR] /usr/sbin/mariadbd got signal 7 ;\nThread pointer: 0x0', 'memory-error', undefined],
  [
    `${innodb} Assertion failure: log.cc:111:a <= b thread 1398\n${mysqlSignal(6)}`,
    'assertion',
    'Assertion failure: log.cc:111:a <= b',
  ],
  [
    `2026-01-01 12:00:00 0x7f00  InnoDB: Assertion failure in file log.cc line 7\nInnoDB: Failing assertion: a\n${mysqlSignal(6)}`,
    'assertion',
    'Assertion failure in file log.cc line 7: a',
  ],
  [
    `${innodb} [FATAL] A wait was too long.\n${innodb} Assertion failure: srv0srv.cc:1878:ib::fatal triggered thread 1\n${mysqlSignal(6)}`,
    'error',
    expect.stringContaining('A wait was too long.'),
  ],
  [
    'TRAP: failed Assert("a"), File: "xlog.c", Line: 7, PID: 93\n12:00:00 LOG:  database system is shut down',
    'assertion',
    'TRAP: failed Assert("a"), File: "xlog.c", Line: 7',
  ],
])('reads the crash report %# of a database that ends with an exit code', (output, kind, message) => {
  const exit = readExit(2, `12:00:00 ready\n${output}\n`);
  expect([exit.kind, exit.message]).toEqual([kind, message]);
});

it.each([
  '==7==WARNING: MemorySanitizer: use-of-uninitialized-value',
  'malloc(): mismatching next->prev_size (unsorted)',
  'free(): too many chunks detected in tcache',
  'tcache_thread_shutdown(): unaligned tcache chunk detected',
  'mremap_chunk(): invalid pointer',
  'invalid fastbin entry (free)',
  'Fatal glibc error: malloc assertion failure in sysmalloc: old_size >= MINSIZE',
  'panic: assignment to entry in nil map',
])('"%s" is a memory error', (line) => {
  expect(readExit(2, `${line}\n`).kind).toBe('memory-error');
});

const caught = '12:00:00 WARN request failed\njava.lang.NullPointerException\n\tat Kv.get(Kv.java:3)\n';

it.each([
  ['a null that was handled long ago', `${caught}12:09:00 FATAL watchdog: disk stalled, exiting`, 'error'],
  ['a null that was handled at an unknown time', `${caught}watchdog: disk stalled`, 'error'],
  ['a null that was logged just before', `${caught}12:00:00 ERROR exiting with code 1`, 'memory-error'],
  ['a line that only names a signal', '12:00:00 handling SIGSEGV\n12:00:00 error: no peer', 'error'],
])('classifies an exit after %s', (_, output, kind) => {
  expect(readExit(1, output).kind).toBe(kind);
});

const serving = 'serving\n'.repeat(5);

it.each([
  ["a helper's segmentation fault", 0, 'Segmentation fault', 'clean'],
  ["a helper's segmentation fault", 1, `Segmentation fault\n${serving}`, 'error'],
  ['a soft assertion', 'SIGSEGV', `Assertion x failed\n${serving}`, 'memory-error'],
  ['a signal', 'SIGSEGV', 'SIGHUP: reloading', 'memory-error'],
  [
    'a dead thread',
    1,
    'Exception in thread "metrics" java.lang.NullPointerException\n12:09:00 FATAL watchdog',
    'error',
  ],
])('%s that the program has survived does not decide the kind of an exit with %s', (_, status, output, kind) => {
  expect(readExit(status, output).kind).toBe(kind);
});

it("prefers a program's own error to the line with which its shell reports the exit", () => {
  const shell = 'Error: the program redis-server exited with status 1.';
  const own = "42:M 01 Jan 2025 00:00:18.346 # Can't persist AOF for fsync error: Input/output error. Exiting...";
  expect(readExit(1, `${own}\n${shell}\n`).message).toContain("Can't persist");
  expect(readExit(1, `ready\n${shell}\n`).message).toBe(shell);
});

it.each([
  ['go-panic.txt', 2, 'assertion'],
  ['c-segfault.txt', 'SIGSEGV', 'memory-error'],
  ['redis-assert.txt', 143, 'assertion'],
  ['node-error.txt', 1, undefined],
  ['java-null.txt', 143, undefined],
])('after a stop signal, the output in %s with the ending %s is a crash of the kind %s', (file, ending, kind) => {
  const crash = readShutdownCrash(ending, readFileSync(join(folder, file), 'utf8'));
  expect(crash?.kind).toBe(kind);
  expect(crash?.circumstances).toEqual(kind && ['shutdown']);
});

it("the position of a crash of Kvrocks is the first frame in the server's own code", () => {
  const output = `[2025-01-01T00:00:05.330519+00:00][E][signal_util.h:34] Ooops! Apache Kvrocks version 2.14.0 got signal: Segmentation fault (11)
[2025-01-01T00:00:05.330544+00:00][E][signal_util.h:41] Stack trace (most recent call first):
#0  0x00005555557c1166 in SegvHandler at /src/cli/signal_util.h:35
#1  0x00007ffff757a04f in __GI___sigaction at /lib/x86_64-linux-gnu/libc.so.6
#2  0x000055555586f96a in int parse<char>(char const*) at /build/_deps/parser-src/parser.hpp:70
#3  0x000055555586aa5d in Value::Update(std::basic_string_view<char>) at /src/types/value.h:212
#4  0x00005555559c20df in Connection::Execute() at /src/server/connection.cc:352
[2025-01-01T00:00:05.330545+00:00][E][signal_util.h:42] Please report this crash with the stacktrace above.`;
  expect(readExit('SIGSEGV', output)).toMatchObject({
    kind: 'memory-error',
    message: 'got signal: Segmentation fault',
    position: 'value.h:212',
  });
});
