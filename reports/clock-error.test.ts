import { expect, test } from 'vitest';
import { summaryText } from './console.ts';
import { page } from './html/page.ts';
import { transactions, withIncident } from './testing/incident-runs.ts';
import { elements, parseStrictly, textOf } from './testing/strict-html.ts';

test.each([true, false])('the console and the page show the clock error with an anomaly (claimed: %s)', (promised) => {
  const clockOffsets = [
    { node: 'n1', by: 250e6 },
    { node: 'n2', by: -12e6 },
  ];
  const { run: plain, history } = withIncident(transactions(), { promised, clockOffsets });
  const run = { ...plain, clockError: { bound: 20e6, largest: { node: 'n1', by: 500e6 } } };
  const during = 'n1 +250 ms, n2 −12.0 ms';
  const overall = 'largest error +500 ms on n1, beyond the bound of ±20.0 ms';
  expect(summaryText(run, { folder: null, colour: false, verbose: true })).toContain(
    `  clocks      during the anomaly: ${during}\n              ${overall}\n`,
  );
  const details = elements(parseStrictly(page(run, history))).filter(({ name }) => name === 'dd');
  expect(details.map(textOf).filter((text) => text.includes(during) && text.includes(overall))).toHaveLength(1);
});
