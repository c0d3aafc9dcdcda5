import { expect, test } from 'vitest';
import { seconds } from '../../core/time.ts';
import type { ServedCounts } from '../../run/facts/availability.ts';
import { formatCapSection, formatRecovery, formatAvailability } from './consistency-page.ts';
import type { Measurement } from './measure.ts';

const shares = (read: number, write: number): ServedCounts => ({
  read: { tried: 200, served: read },
  write: { tried: 200, served: write },
});

interface Figures {
  readonly claim: 'linearizable' | 'eventual' | null;
  readonly held: readonly string[];
  /** How many of 200 reads and 200 writes were served on the sides without a majority. */
  readonly minority: readonly [read: number, write: number];
  readonly oneDown?: readonly [read: number, write: number];
}

function measured(system: string, { claim, held, minority, oneDown = [200, 200] }: Figures): Measurement {
  const claims = claim === null ? [] : [{ model: claim, operations: [], assumes: {}, live: () => [] }];
  const cut = { majority: shares(200, 200), minority: shares(...minority), recoveries: [seconds(0.2)] };
  return {
    system,
    set: { values: {}, nodeCount: 5, title: 'defaults', claims },
    models: { runs: 4, held, broken: [], undecided: [] },
    situations: {
      minorityAway: cut,
      noMajority: cut,
      oneDown: { majority: shares(...oneDown), minority: {}, recoveries: [seconds(0.25), seconds(0.71)] },
    },
    agreedAfter: held.includes('eventual') ? seconds(0.31) : null,
    accusations: [],
    gaps: [],
  };
}

const strict = measured('strict', { claim: 'linearizable', held: ['linearizable'], minority: [0, 0] });
const reader = measured('reader', {
  claim: 'linearizable',
  held: ['linearizable'],
  minority: [190, 0],
  oneDown: [200, 0],
});
const lax = measured('lax', { claim: 'eventual', held: ['pram', 'eventual'], minority: [200, 198] });
const lucky = measured('lucky', { claim: 'eventual', held: ['linearizable', 'eventual'], minority: [150, 150] });
const all = [strict, reader, lax, lucky];
const render = (some: readonly Measurement[]): string => formatCapSection(some).join('\n');

test('lists systems by whether they were consistent and whether they were available', () => {
  const list = formatCapSection(all).filter((line) => line.startsWith('- ') || line.startsWith('  - '));
  expect(list).toMatchInlineSnapshot(`
    [
      "- **Consistent but not available**:",
      "  - strict \`defaults\`: 0% served",
      "  - reader \`defaults\`: 47% served",
      "- **Available but not consistent**:",
      "  - lax \`defaults\`: held pram, eventual",
      "- **Neither**:",
      "  - lucky \`defaults\`: 75% served",
      "- **Both**: none, as the theorem predicts.",
    ]
  `);
});

test('a system is not available if no operation was attempted during the partition', () => {
  const split = measured('split', { claim: 'eventual', held: ['eventual'], minority: [200, 200] });
  const cut = { ...split.situations.noMajority, minority: {} };
  const unasked = { ...split, situations: { ...split.situations, noMajority: cut, minorityAway: cut } };
  expect(render([unasked])).toContain('- **Neither**:\n  - split `defaults`: no operations attempted');
});

test('a result that contradicts the theorem is flagged', () => {
  const wonder = measured('wonder', { claim: 'linearizable', held: ['linearizable'], minority: [200, 200] });
  expect(render([wonder])).toContain(
    '- **Both (impossible, so the measurement is wrong)**:\n  - wonder `defaults`: 100% served',
  );
  const liar = measured('liar', { claim: 'linearizable', held: ['pram'], minority: [200, 200] });
  expect(render([liar])).toContain('- **Available but not consistent**:\n  - liar');
});

test('names the systems that block with one node down, serve in a minority, or converge', () => {
  const text = render(all);
  expect(text).toContain('failed for reader `defaults`. Service resumed within 0.7 s after the node returned.');
  expect(text).toContain('do not guarantee fresh results: reader `defaults`.');
  expect(text).toContain('converged in every run, at most 0.3 s after healing: lax `defaults`.');
  expect(render([strict])).toContain('after healing: none.');
});

test('availability is listed per operation type if it differs, and is rounded down', () => {
  expect(formatAvailability(shares(200, 200))).toBe('100%');
  expect(formatAvailability(shares(200, 199))).toBe('read 100%, write 99%');
  expect(formatAvailability({})).toBe('-');
});

test('recovery shows the median and the maximum', () => {
  expect(formatRecovery({ recoveries: [0.9, 0.1, 0.3].map(seconds) })).toBe('0.3, 0.9');
  expect(formatRecovery({ recoveries: [seconds(0.1), null] })).toMatchInlineSnapshot(`"0.1, not recovered"`);
  expect(formatRecovery({ recoveries: [] })).toBe('-');
});
