import { expect, test } from 'vitest';
import type { Shrinkage } from '../../src/report/shrinkage.ts';
import { traced } from '../testing/traced-run.ts';
import { html } from './markup.ts';
import { shrinkageNote } from './shrinkage.ts';

const { run } = traced();
const note = (change: Partial<Shrinkage>): string =>
  html`${shrinkageNote({ ...run, shrunk: { ...run.shrunk!, ...change } })}`.toString().replace(/\s+/g, ' ');

test('states the sizes and the needed disturbances, links to the original run, and says if shrinking stopped early', () => {
  expect(note({ isComplete: false })).toMatchInlineSnapshot(
    `"<div class="shrinkage" data-shrinkage> <p> Shrunk to <b>1 fault, 2 network or clock events, 3 operations, 2 clients, 3 nodes</b> from <a href="../../raft-register-partition/20261120T134501.000Z/index.html" data-in-results="raft-register-partition/20261120T134501.000Z/index.html" data-run-name="raft-register-partition+kill+pause/20261120T134502.123Z">the original run</a> (70 faults, 31 network or clock events, 270 operations, 10 clients, 5 nodes). These counts exclude 9,784 operations of the final checks. Shrinking is incomplete, so a smaller run may exist. </p> <details> <summary>The failure needs 2 network or clock events</summary> <ul> <li>n3&#39;s wall clock is 40.0 ms behind</li><li>the append from n2 to n3 at 0.7030 s is lost</li> </ul> </details> </div>"`,
  );
});

test.each([null, '../elsewhere', 'https://example.com/run'])('has no link if the original run is %s', (from) => {
  expect(note({ from })).not.toContain('<a');
});

test('names both anomalies if shrinking changed it', () => {
  expect(note({ anomaly: { before: 'lost update', after: 'stale read' } })).toContain(
    'Anomaly: stale read (lost update in the original run).',
  );
});
