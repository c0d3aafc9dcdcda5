import { expect, test } from 'vitest';
import type { RaceEvidence, RaceStep } from '../../../src/core/command-evidence.ts';
import { raceFigure } from './race-figure.ts';

const step = (label: string, sent: number, answered: number): RaceStep => ({
  session: label.startsWith('A') ? 0 : 1,
  label,
  span: [sent, answered],
  text: 'deposit',
  reply: '',
});

const race = { setup: [], sessions: ['A', 'B'], isScheduled: false, data: [], orders: [], hits: 1, runs: 1 };

/** Returns the cells of each row: a step with its height, `|` for an open transaction, and `.` for an idle session. */
function drawRows(more: Pick<RaceEvidence, 'steps'> & Partial<RaceEvidence>): readonly string[] {
  const rows = String(raceFigure({ ...race, ...more }))
    .split('<tr>')
    .slice(2);
  return rows.map((row) =>
    [...row.matchAll(/<td class="(\w*)"(?: rowspan="(\d+)">\s*<b>(\w+))?/g)]
      .map(([, open, height, label]) => (label === undefined ? (open === '' ? '.' : '|') : `${label}×${height}`))
      .join(' '),
  );
}

test('commands that were in flight at once share rows, and others do not', () => {
  expect(drawRows({ steps: [step('A1', 0, 2), step('B', 1, 3), step('A2', 4, 5)] })).toEqual([
    'A1×2 .',
    'B×2',
    '.',
    '. .',
    'A2×1 .',
  ]);
});

test('in a fixed interleaving, a transaction stays open while the other session takes a step', () => {
  const steps = [step('A', 0, 0), step('B', 1, 1), step('A', 2, 2)];
  expect(drawRows({ isScheduled: true, steps })).toEqual(['A×1 .', '| B×1', 'A×1 .']);
});

test('the data before the race is shown if the history has it', () => {
  const figure = String(raceFigure({ ...race, steps: [], initialData: ['b: balance=5'] }));
  expect(figure).toMatch(/Data before the race<.*b: balance=5.*Session A/s);
});
