import { expect, test } from 'vitest';
import type { Shrinkage } from '../../src/report/shrinkage.ts';
import { traced } from '../testing/traced-run.ts';
import { html } from './markup.ts';
import { shrinkageNote } from './shrinkage.ts';

const { run } = traced();
const note = (change: Partial<Shrinkage>): string =>
  html`${shrinkageNote({ ...run, shrunk: { ...run.shrunk!, ...change } })}`.toString().replace(/\s+/g, ' ');

test('states the sizes and the needed disturbances, links to the original run, and says if shrinking stopped early', () => {
  expect(note({ isComplete: false })).toMatchInlineSnapshot();
});

test.each([null, '../elsewhere', 'https://example.com/run'])('has no link if the original run is %s', (from) => {
  expect(note({ from })).not.toContain('<a');
});
