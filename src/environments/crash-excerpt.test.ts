import { expect, it } from 'vitest';
import { lastError } from './node-log.ts';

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
});
