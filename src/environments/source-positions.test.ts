import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { ScriptedNode } from '../protocol/testing/scripted-runtime.ts';
import { crashSummary, formatCrash } from './step-crash.ts';
import { findSystemPosition } from './source-positions.ts';
import { findLastException } from '../core/logs/log-lines.ts';

const at = (...frames: string[]): Error =>
  Object.assign(new Error('no'), { stack: ['Error: no', ...frames.map((frame) => `    at ${frame}`)].join('\n') });

const own = (path: string): string => pathToFileURL(path).href;
const root = process.cwd();

test.each([
  ['a harness assertion', at(`invariant (${root}/src/core/errors.ts:24:15)`, `A.step (${root}/systems/a.ts:7:3)`)],
  ['the host', at(`Object.send (${root}/src/protocol/host.ts:1:2)`, `${root}/systems/a.ts:7:3`)],
  ['a package', at(`f (${root}/node_modules/b/index.js:1:2)`, `A.step (${own(`${root}/systems/a.ts`)}:7:3)`)],
  ['a built-in function', at('JSON.stringify (<anonymous>)', `new A (${root}/systems/a.ts:7:3)`)],
])('an exception in %s is attributed to the calling line of the system', (_, error) => {
  expect(findSystemPosition(error)).toBe('systems/a.ts:7:3');
});

test('a system in another project is reported with its full path, even under a src folder', () => {
  expect(findSystemPosition(at(`f (${own('/my store/src/a.js')}:7:3)`, 'g (/x.js:1:1)'))).toBe(
    '/my store/src/a.js:7:3',
  );
});

test('a non-error, or an error without a source frame, has no position', () => {
  expect([findSystemPosition('no'), findSystemPosition(at('node:internal/timers:1:2'))]).toEqual([null, null]);
});

test('a crash is summarized in one line that can be found in the log', () => {
  const node = new ScriptedNode({
    step: () => {
      throw new Error('two\n  lines');
    },
  });
  node.note('go');
  const [crash] = node.crashes;
  const summary = crashSummary(crash?.error);
  expect(summary).toMatch(/^two lines( \(.*\))?$/);
  const text = crash === undefined ? '' : formatCrash(crash);
  expect(text.split('\n')[0]).toBe(`a step threw: ${summary}`);
  expect(findLastException(`ready\nn1 exit 70: ${text}\n`)).toBe(summary);
  expect(findLastException('ready\n')).toBeNull();
});
