import { expect, test } from 'vitest';
import { type Choice, matches } from './filter-results.ts';

const all: Choice = { text: '', system: '', nemesis: '', result: '' };
const result = { system: 'raft', nemesis: 'partition,kill', result: 'bad' };
const chosen = (choice: Partial<Choice>): boolean =>
  matches({ ...all, ...choice }, result, 'raft × partition,kill: Process 7 read 41');

test('a result is shown if it matches every filter', () => {
  expect([chosen({}), chosen({ system: 'raft', nemesis: 'kill', result: 'bad', text: 'READ  process' })]).toEqual([
    true,
    true,
  ]);
  const others = [
    { system: 'craq' },
    { nemesis: 'pause' },
    { nemesis: 'part' },
    { result: 'ok' },
    { text: 'read wrote' },
  ];
  expect(others.map(chosen)).toEqual(others.map(() => false));
});

test('a nemesis matches its variants, and a search that draws from all nemeses', () => {
  const shown = (wanted: string): readonly string[] =>
    ['all', 'kill:primary', 'killer', 'none'].filter((nemesis) =>
      matches({ ...all, nemesis: wanted }, { nemesis }, ''),
    );
  expect([shown('kill'), shown('none')]).toEqual([['all', 'kill:primary'], ['none']]);
});
