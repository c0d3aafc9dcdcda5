import { readFileSync } from 'node:fs';
import { type HistoryEvent, type Operation, operationsIn } from 'knossos-ts';
import { expect, test } from 'vitest';
import { nodeNames } from '../../../core/ids.ts';
import { describeCaveat } from '../../../report/caveats.ts';
import { marksOf } from '../../history/marks.ts';
import { type CaveatContext, findCaveats } from './caveats.ts';
import { faultLog } from '../../facts/fault-log.ts';

const nodes = nodeNames(3);
const context: CaveatContext = { nodes, servers: nodes, role: 'primary', readsWrites: true, forbidsStaleReads: true };

const excerpts = {
  'three-faults': new URL('../testdata/three-faults.jsonl', import.meta.url),
  'wide-counter': new URL('../testdata/wide-counter.jsonl', import.meta.url),
};

/** Finds the caveats in an excerpt of a real run, after `edit` has changed its operations. */
function caveatsOf(
  name: keyof typeof excerpts,
  edit = (all: readonly Operation[]) => all,
  given: Partial<CaveatContext> = {},
) {
  const lines = readFileSync(excerpts[name], 'utf8').trim().split('\n');
  const events = lines.map((line) => JSON.parse(line) as HistoryEvent);
  const marks = marksOf(events);
  return findCaveats(
    { operations: edit(operationsIn(events)), marks, faults: faultLog(marks) },
    { ...context, ...given },
  );
}

const kindsOf = (...given: Parameters<typeof caveatsOf>) => caveatsOf(...given).map(({ kind }) => kind);

test('a failover without a successful operation, and a partition of a dead node, are named', () => {
  expect(caveatsOf('three-faults').map(describeCaveat)).toMatchInlineSnapshot(`
    [
      "No operation succeeded during the only partition of the primary, although n3 took over.",
      "1 of 2 partitions cut off only a node that was down: n1.",
      "A stale read could hardly have shown: no cut-off node was asked for a key that had been written since the cut.",
    ]
  `);
});

test('a failover counts as tested once operations succeed, and a refused read of a new write as a probe', () => {
  const serveWrites = (all: readonly Operation[]) => {
    const first = all.find(({ invokedAt }) => invokedAt > 39e9) as Operation;
    const write: Operation = { ...first, f: 'write', input: 1, output: 1, type: 'ok', returned: first.called + 1 };
    return all.map((one): Operation =>
      one === first ? write : one.type === 'fail' ? { ...one, f: 'read', node: 'n1' } : one,
    );
  };
  expect(kindsOf('three-faults', serveWrites)).toEqual(['partitioned-while-down']);
});

test('stale reads are no concern if the claim allows them, or if the cut-off node serves no clients', () => {
  expect(kindsOf('three-faults', undefined, { forbidsStaleReads: false })).not.toContain('invisible-stale-read');
  expect(kindsOf('three-faults', undefined, { servers: ['n2', 'n3'] })).not.toContain('invisible-stale-read');
});

test('a loss is invisible if nothing reads the last writes before a fault', () => {
  expect(kindsOf('three-faults', (all) => all.filter(({ f }) => f === 'write'))).toContain('invisible-loss');
});

test('indeterminate increments hide duplicates, and failed ones do not', () => {
  expect(caveatsOf('wide-counter').map(describeCaveat)).toMatchInlineSnapshot(`
    [
      "Most increments that were applied twice would have been invisible: 35 increments were indeterminate, and a later read would have exposed a duplicate of none of the 2 acknowledged ones.",
    ]
  `);
  const refuse = (all: readonly Operation[]) =>
    all.map((one): Operation => (one.type === 'info' ? { ...one, type: 'fail' } : one));
  expect(caveatsOf('wide-counter', refuse)).toEqual([]);
});
