/** Tests the measurements behind systems/cap.md, and the committed page against the registry. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { simulated } from '../../src/campaigns/environments.ts';
import { capPage, formatLoss } from '../../src/campaigns/measure/cap-page.ts';
import { measureCap } from '../../src/campaigns/measure/cap.ts';
import { raft } from '../../systems/raft/system.ts';
import { systems } from '../../systems/index.ts';

/** Returns the cells of each table row, without the separators below the headers. */
const rowsOf = (page: string): readonly (readonly string[])[] =>
  page
    .split('\n')
    .filter((line) => line.startsWith('| ') && !line.startsWith('| -'))
    .map((line) => line.split(/ *\| */).slice(1, -1));

it('systems/cap.md has every key-value system in both tables; update it with ./bin/harness list --cap', () => {
  const rows = rowsOf(readFileSync(new URL('../../systems/cap.md', import.meta.url), 'utf8'));
  const registers = Object.keys(systems).filter((name) => systems[name]?.operations.includes('write'));
  const missing = registers.filter((name) => rows.filter(([first]) => first === name).length !== 2);
  expect(missing).toEqual([]);
});

it('measures both sides of a partition that cuts off the primary, and the cost of an operation', async () => {
  const options = raft.options.map((option) =>
    option.choices === undefined
      ? option
      : { ...option, choices: [], fallback: option.name === 'reads' ? 'local' : option.fallback },
  );
  const plan = { ...simulated(), seed: 1, note: () => {}, signal: new AbortController().signal };
  const only = { ...catalogue, systems: { raft: { ...raft, options, combinations: [] } } };
  const all = (await measureCap({ ...plan, catalogue: only })) ?? [];
  expect(all.flatMap(({ accusations, gaps }) => [...accusations, ...gaps])).toEqual([]);
  expect(rowsOf(capPage(all, 1, 'harness list --cap')).map((row) => row.join(' | '))).toMatchInlineSnapshot(`
    [
      "system | claims | history satisfied | majority: reads, writes | minority: reads, writes | gave up",
      "raft | sequential | sequential, eventual | 100%, 100% | 100%, 0% | consistency and availability (minority)",
      "system | claims | read ms: median, p99 | write ms: median, p99 | messages per operation | idle messages per second",
      "raft | sequential | 10, 14 | 31, 32 | 4.8 | 82",
    ]
  `);
});

it.each([
  { held: ['linearizable'], broken: [], served: [100, 0], loss: 'availability (minority)' },
  { held: ['linearizable'], broken: [], served: [98, 0], loss: 'availability (both sides)' },
  { held: ['causal'], broken: ['sequential'], served: [99, 100], loss: 'consistency' },
  { held: [], broken: [], served: [100, 100], loss: 'nothing that these runs show' },
])('states only measured losses: $loss', ({ held, broken, served: [inMajority = 0, inMinority = 0], loss }) => {
  const side = (served: number) => ({ read: { tried: 100, served: 100 }, write: { tried: 100, served } });
  const models = { runs: 3, held, broken, undecided: [] };
  expect(formatLoss({ partitioned: { models, majority: side(inMajority), minority: side(inMinority) } })).toBe(loss);
});
