import { expect, test } from 'vitest';
import type { CommandRecord, RunSummary } from '../../src/report/run-summary.ts';
import { night, recordOf, rowOf, shrunkOf } from '../../src/report/testing/rows.ts';
import { summarizeRun } from '../rows/summary.ts';
import { attacks } from '../testing/hostile.ts';
import { valid } from '../testing/runs.ts';
import { type StrictElement, byClass, elements, parseStrictly, textOf } from '../testing/strict-html.ts';
import { buildListing } from './listing.ts';
import { indexPage } from './page.ts';
import { upgradeRecord } from '../../src/stored/record.ts';

const read = (records: readonly CommandRecord[], hasPage = true, maxRows?: number): StrictElement => {
  const listing = buildListing(records, () => hasPage, maxRows);
  return parseStrictly(indexPage({ listing, store: 'store', version: '0.1.0' }));
};
const texts = (root: StrictElement, name: string, className: string): readonly string[] =>
  byClass(root, name, className).map(textOf);
const headline = (root: StrictElement): string => textOf(elements(root).find(({ name }) => name === 'h1') ?? root);
const links = (root: StrictElement): readonly string[] =>
  elements(root).flatMap(({ name, attributes }) => (name === 'a' ? [attributes.get('href') ?? ''] : []));

const cell = (system: string, nemesis: string, more: Partial<RunSummary> = {}): Partial<RunSummary> => ({
  title: `${system} × ${nemesis}`,
  plan: `--system ${system} --nemesis ${nemesis}`,
  system,
  nemesis,
  ...more,
});
const cells = [cell('raft', 'partition'), cell('raft', 'kill'), cell('craq', 'partition'), cell('craq', 'kill')];
const broken = cell('raft', 'partition', {
  exitCode: 1,
  title: 'raft (bug stale-read) × partition',
  plan: '--system raft --bug stale-read --nemesis partition',
  bug: 'stale-read',
  sentence: 'Process 0 read 6 from key k2.',
  failures: 4,
});
const matrices = [
  recordOf(1, cells, 'matrix'),
  recordOf(2, [broken, ...cells.slice(1)], 'matrix'),
  recordOf(3, cells, 'matrix'),
];

test('after three matrices, the second with a planted bug, the page shows what failed and what recovered', () => {
  expect(headline(read(matrices.slice(0, 2)))).toMatchInlineSnapshot(
    `"The planted bug was found, and everything else passes."`,
  );
  const root = read(matrices, false);
  expect(headline(root)).toBe('Everything passes: raft × partition has recovered.');
  expect(texts(root, 'ul', 'notable')).toMatchInlineSnapshot(`
    [
      "raft × partition linearizability holds recovered Last failure on 2 Jan 2027, 02:00 UTC: linearizability violated. Process 0 read 6 from key k2. (first of 4 failures)",
    ]
  `);
  const [third, second, first] = byClass(root, 'table', 'grid');
  const marked = (grid: StrictElement | undefined): readonly string[] =>
    byClass(grid ?? root, 'div', 'result').map((one) => texts(one, 'span', 'change').join());
  expect([first, second, third].map(marked)).toEqual([
    ['', '', '', ''],
    ['new', '', '', ''],
    ['recovered', '', '', ''],
  ]);
});

test('rerunning one seed of a cell adds no plan, and one passing seed does not clear the failures of the others', () => {
  const many = { seeds: { first: 1, count: 20, failed: 3 } };
  const fails = { ...cells[1], exitCode: 1 } as const;
  const before = recordOf(1, [{ ...fails, ...many }, ...cells.slice(2)], 'matrix');
  expect(headline(read([before, recordOf(2, [fails])]))).toMatchInlineSnapshot(`"raft × kill still fails."`);
  expect(headline(read([before, recordOf(2, [cells[1] ?? {}])]))).toBe('raft × kill fails.');
  const fixed = recordOf(3, [{ ...cells[1], ...many }, ...cells.slice(2)], 'matrix');
  expect(headline(read([before, recordOf(2, [fails]), fixed]))).toBe('Everything passes: raft × kill has recovered.');
});

test('plans with the same title are distinguished by their options', () => {
  const [local, docker] = ['local', 'docker'].map((env) =>
    cell('mykv', 'kill', { plan: `--system mykv --env ${env}` }),
  );
  const nights = [1, 0].map((exitCode, index) => recordOf(index + 1, [{ ...local, exitCode: exitCode as 0 | 1 }]));
  expect(texts(read(nights), 'ul', 'notable').join()).not.toContain('--env local');
  expect(texts(read([recordOf(1, [docker ?? {}]), ...nights]), 'ul', 'notable')).toEqual([
    expect.stringContaining('--system mykv --env local'),
  ]);
});

test('new failures come first, then ongoing failures, recoveries and drifts', () => {
  const real = { ...cells[0], exitCode: 1 } as const;
  const steady = Array.from({ length: 9 }, (_, index) => recordOf(index + 1, [cells[3] ?? {}]));
  const slow = { ...cells[3], figures: { ...rowOf().figures, ok: 190 } };
  const root = read([
    ...steady,
    recordOf(10, [cells[0] ?? {}, { ...cells[1], exitCode: 1 }, { ...cells[2], exitCode: 2 }]),
    recordOf(11, [slow, cells[2] ?? {}, { ...cells[1], exitCode: 1 }, real]),
  ]);
  expect(headline(root)).toBe('2 tests fail, 1 of them new.');
  expect(byClass(root, 'ul', 'notable')[0]?.children.map((item) => textOf(item).replace(/ \.\/bin.*$/, ''))).toEqual([
    'raft × partition linearizability violated new sim · seed 1 · ended 11 Jan 2027, 02:00 UTC',
    'raft × kill linearizability violated 2 times in a row since 10 Jan sim · seed 1 · ended 11 Jan 2027, 02:00 UTC',
    expect.stringMatching(/^craq × partition linearizability holds recovered Last failure /),
    'craq × kill linearizability holds throughput 9.5/s, usually 95.0/s',
  ]);
  expect(texts(root, 'small', 'worse')).toEqual(['▼ usually 95.0/s']);
  expect(headline(read([...steady, recordOf(10, [slow])]))).toMatchInlineSnapshot(
    `"Everything passes, but 1 test performed worse than usual."`,
  );
});

test('links point only to existing runs', () => {
  const folder = 'raft-register-partition+kill/20270101T020000.000Z';
  const address = `${folder}/index.html`;
  const runsIn = (root: StrictElement): readonly string[] => [
    ...new Set(links(root).filter((to) => !to.startsWith('#'))),
  ];
  expect(runsIn(read([recordOf(1, [{ folder }])]))).toEqual([address]);
  expect(runsIn(read([recordOf(1, [{ folder }])], false))).toEqual([]);
  const foreign = ['../../etc', 'javascript:alert(1)', '/etc', 'x/../../y/20270101T020000.000Z', `//host/${folder}`];
  expect(runsIn(read(foreign.map((one, index) => recordOf(index + 1, [{ folder: one }]))))).toEqual([]);
});

test('all text is escaped', () => {
  const rows = attacks.map((attack): Partial<RunSummary> => ({
    exitCode: 1,
    title: attack,
    system: attack,
    set: attack,
    workload: attack,
    nemesis: attack,
    environment: attack,
    plan: attack,
    brief: attack,
    sentence: attack,
    during: attack,
    repeat: attack,
    holds: [attack],
    bug: attack,
  }));
  const skipped = attacks.map((attack) => ({ title: attack, reason: attack }));
  for (const command of ['test', 'matrix'] as const) {
    const root = read([1, 2].map((day) => ({ ...recordOf(day, rows, command), skipped })));
    expect(elements(root).filter(({ name }) => ['img', 'iframe', 'object'].includes(name))).toEqual([]);
    expect(elements(root).filter(({ name }) => name === 'script')).toHaveLength(1);
  }
});

test('a missed planted bug does not count as a success', () => {
  const missed = { ...broken, exitCode: 0, kind: 'valid' } as const;
  expect(headline(read([recordOf(1, [missed])]))).toMatchInlineSnapshot(
    `"Nothing fails, but 1 test did not find the planted bug."`,
  );
});

test('a matrix that was killed does not look complete', () => {
  const titles = cells.map(({ title = '' }) => title);
  const matrix = { asked: {}, cells: titles, rows: [0, 1, 2], skipped: [], left: [3] };
  const root = read([upgradeRecord({ ...recordOf(1, cells.slice(0, 3), 'matrix'), matrix })]);
  expect(headline(root)).toMatchInlineSnapshot(`"Nothing fails, but 1 cell of the last matrix did not run."`);
  expect(texts(root, 'details', 'skipped')).toMatchInlineSnapshot(`
    [
      "1 cell did not run The matrix was interrupted. craq × kill",
    ]
  `);
  expect(textOf(root)).toContain('3 of 4 cells passed, in');
});

test('a matrix in progress does not look interrupted', () => {
  const gaps = [
    { title: 'craq × kill', brief: 'not run', sentence: 'The matrix was interrupted.', repeat: null },
  ] as const;
  const root = read([{ ...recordOf(1, cells.slice(0, 3), 'matrix'), gaps, isOpen: true }]);
  expect(headline(root)).toMatchInlineSnapshot(`"Nothing fails so far, with 1 cell of the last matrix still to run."`);
  expect(textOf(root)).toContain('3 of 4 cells passed so far, in');
  expect(texts(root, 'details', 'skipped')).toMatchInlineSnapshot(`
    [
      "1 cell still to run The matrix was still running when this page was written. If it was killed, resume it: craq × kill",
    ]
  `);
});

test('a matrix that was interrupted during its first cell is listed', () => {
  const matrix = { asked: {}, cells: ['raft × kill'], rows: [], skipped: [], left: [0] };
  const root = read([upgradeRecord({ ...recordOf(1, [], 'matrix'), matrix })]);
  expect(headline(root)).toMatchInlineSnapshot(`"Nothing fails, but 1 cell of the last matrix did not run."`);
  expect(texts(root, 'details', 'skipped')).toMatchInlineSnapshot(`
    [
      "1 cell did not run The matrix was interrupted. raft × kill",
    ]
  `);
});

test('an empty results folder has a page', () => {
  expect(headline(read([]))).toMatchInlineSnapshot(`"No runs have finished yet."`);
});

test('notes when older results are omitted', () => {
  const records = [1, 2, 3].map((day) => recordOf(day, [{ startedAt: night(day) }]));
  const isTruncated = (root: StrictElement): boolean => textOf(root).includes('Older results are not shown');
  expect([isTruncated(read(records)), isTruncated(read(records, true, 2))]).toEqual([false, true]);
  expect(byClass(read(records, true, 2), 'section', 'day')).toHaveLength(2);
});

test('a row links to its shrunk run first, and to the original run', () => {
  const folder = 'raft/20270101T020000.000Z';
  const small = 'raft/20270101T020005.000Z';
  const records = [recordOf(1, [{ ...broken, folder, shrunk: shrunkOf(small) }])];
  const pages = links(read(records)).filter((link) => link.startsWith('raft/'));
  expect([...new Set(pages)]).toEqual([`${small}/index.html`, `${folder}/index.html`]);
  expect(textOf(read(records))).toContain('The failure needs a kill of n1.');
  expect(links(read(records, false)).filter((link) => link.startsWith('raft/'))).toEqual([]);
});

test('a row with a shrunk run shows the context of that run only', () => {
  const context = (during: string | null): readonly string[] => {
    const row = { ...broken, during: 'kill n5', shrunk: { ...shrunkOf('raft/small'), during } };
    return texts(read([recordOf(1, [row])]), 'p', 'sub').filter((text) => text.startsWith('Context'));
  };
  expect([context(null), context('n1 is the leader')]).toEqual([[], ['Context: n1 is the leader']]);
});

test('the headline counts the plans that fail with a planted bug', () => {
  expect(headline(read([recordOf(1, [broken, { ...cells[1], exitCode: 1 }])]))).toBe(
    'raft × kill fails. 1 more test fails with a planted bug.',
  );
  const missed = { ...cells[1], bug: 'no-fsync', exitCode: 2, kind: 'valid' } as const;
  expect(headline(read([recordOf(1, [broken, missed])]))).toBe(
    '1 test fails with a planted bug, and 1 test did not find the planted bug.',
  );
  const matrix = { asked: {}, cells: ['raft × partition', 'raft × kill'], rows: [0], skipped: [], left: [1] };
  expect(headline(read([upgradeRecord({ ...recordOf(1, [broken], 'matrix'), matrix })]))).toBe(
    '1 test fails with a planted bug, and 1 cell of the last matrix did not run.',
  );
});

test('a script that passes with its planted bug counts as a pass', () => {
  const script = { plan: 'replay --system raft --bug stale-read', bug: 'stale-read' };
  expect(headline(read([recordOf(1, [script])]))).toBe('Everything passes.');
});

test.each(['test', 'matrix'] as const)(
  'a shrunk failure of %s is explained once, with its replay command',
  (command) => {
    const records = [recordOf(1, [{ ...broken, shrunk: shrunkOf('raft/20270101T020005.000Z') }], command)];
    expect(textOf(read(records)).match(/The failure needs/g)).toHaveLength(1);
    const commands = (root: StrictElement) =>
      elements(root)
        .filter(({ name }) => name === 'code')
        .map(textOf);
    expect(commands(read(records))).toEqual(['harness replay store/raft/20270101T020005.000Z']);
    expect(commands(read(records, false))).toEqual([records[0]!.rows[0]!.repeat]);
  },
);

test('a cell that passed shows how the writes fared, and the warnings of its run', () => {
  const row = summarizeRun({ ...valid().run, caveats: [{ kind: 'invisible-stale-read' }] });
  const root = read([recordOf(1, [row], 'matrix')]);
  expect([...texts(root, 'div', 'result'), ...texts(root, 'ul', 'list')]).toMatchInlineSnapshot(`
    [
      "linearizability holds 1 warning below availability 93.8% 3,207 of 3,215 reads 408 of 639 writes recovery 1.2 s",
      "raft × partition,kill,pause linearizability holds A stale read could hardly have shown: no cut-off node was asked for a key that had been written since the cut.",
    ]
  `);
});

test('the failure that ended last comes first and is marked, even if its search started first', () => {
  const search = recordOf(1, [cell('raft', 'all', { exitCode: 1, seconds: 3 * 86_400 })], 'explore');
  const root = read([{ ...search, isOpen: true }, recordOf(2, [cell('craq', 'kill', { exitCode: 1 })], 'explore')]);
  expect(texts(root, 'li', 'bad')).toMatchInlineSnapshot(`
    [
      "raft × all linearizability violated new This search has not ended: it was killed, or is still running. sim · seed 1 · last saved 4 Jan 2027, 02:00 UTC · the newest failure ./bin/harness test --system raft --nemesis partition --env sim --seed 1 Copy",
      "craq × kill linearizability violated new sim · seed 1 · ended 2 Jan 2027, 02:00 UTC ./bin/harness test --system raft --nemesis partition --env sim --seed 1 Copy",
    ]
  `);
});
