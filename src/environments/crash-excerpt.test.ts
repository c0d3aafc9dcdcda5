import { expect, it } from 'vitest';
import { addMaskedValues, maskSettings } from '../core/published-secrets.ts';
import { findCrash, quoteLine } from './crash-excerpt.ts';

const lastError = (log: string): string | null => findCrash(log, 15).cause;

const incarnation = '    0.512345 n1 incarnation 1 of mystore, started at 2026-12-22T02:00:00.000Z';

it.each([
  [
    'Node.js',
    [
      'file:///run/store.mjs:19',
      "  throw new Error('boom at commit');",
      '  ^',
      '',
      'Error: boom at commit',
      '    at commit (file:///run/store.mjs:19:9) {',
      "  code: 'ECOMMIT'",
      '}',
      '',
      'Node.js v22.20.0',
    ],
    'Error: boom at commit',
  ],
  [
    'Go',
    ['panic: boom', '', 'goroutine 1 [running]:', 'main.main()', '\t/run/main.go:5 +0x25', 'exit status 2'],
    'panic: boom',
  ],
  [
    'Rust',
    ["thread 'main' panicked at src/main.rs:2:5:", 'boom', 'note: run with `RUST_BACKTRACE=1` to display a backtrace'],
    "thread 'main' panicked at src/main.rs:2:5: boom",
  ],
  [
    'Python',
    ['Traceback (most recent call last):', '  File "store.py", line 3, in <module>', 'ValueError: boom'],
    'ValueError: boom',
  ],
  [
    'Java',
    ['Exception in thread "main" java.lang.IllegalStateException: boom', '\tat Store.main(Store.java:5)'],
    'Exception in thread "main" java.lang.IllegalStateException: boom',
  ],
  ['a program that only logs', ['listening', 'leaving the cluster'], 'leaving the cluster'],
])('finds the last error of %s', (_what, lines, error) => {
  expect(lastError([incarnation, ...lines, ''].join('\n'))).toBe(error);
});

it('finds nothing in a log that contains only lines of the harness', () => {
  expect(lastError(`${incarnation}\n`)).toBeNull();
  expect(lastError(`Error: early\n${incarnation}\n`)).toBe('Error: early');
});

it.each([
  ['panic: boom', 'main.(*Error).run()'],
  ["db: io.c:7: submit: Assertion `rv == 0' failed.", 'SIGABRT: abort'],
  ['Segmentation fault', '#10 0x69262f in +0'],
  ['Exception in thread "main" java.io.IOException: boom', '\tat Store.main(Store.java:5)'],
  ["thread 'main' panicked at 'boom', src/main.rs:2:5", '   1: core::panicking::panic'],
  ['TypeError: boom', '    at commit (store.mjs:19:9)'],
  ['Fatal Python error: Aborted', '  File "store.py", line 3 in run'],
  ['Kernel pid terminated (application_controller) (boom)', 'Crash dump is being written'],
])('quotes the start of a long report, without colors: %s', (start, frame) => {
  const log = `00:00:01 error: no peer\n\u001B[31m${start}\u001B[0m\r\n${`${frame}\n`.repeat(2000)}`;
  expect(findCrash(log, 2)).toMatchObject({ cause: start, lines: [start, frame], isEnd: false });
});

it.each([
  ['a report that the program has survived', '00:00:01 serving\n'.repeat(30)],
  ['the crash of an earlier incarnation', `${incarnation.replace('incarnation 1', 'incarnation 2')}\n`],
])('ignores %s', (_what, later) => {
  expect(findCrash(`panic: old\nError: old\n${later}bye`, 1)).toMatchObject({
    cause: 'bye',
    lines: ['bye'],
    isEnd: true,
  });
});

it('a quoted line has no credentials', () => {
  addMaskedValues(maskSettings([['API_TOKEN', 'Okapi-5647382910']]));
  expect(quoteLine('Error: Okapi-5647382910 has expired')).toBe('Error: [redacted] has expired');
});
