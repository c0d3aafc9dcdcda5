import { expect, test } from 'vitest';
import { type Listing, formatDetails, formatOverview } from './list-text.ts';

const keys = { name: 'keys', summary: 'Number of keys.', fallback: 5, range: [1, 9] } as const;
const reads = { name: 'reads', summary: 'Read mode.', fallback: 'tail', choices: ['tail', 'any'] };
const staleRead = {
  name: 'stale-read',
  summary: 'Reads skip the log.',
  nemeses: ['kill'],
  options: {},
  workload: 'set',
};
const system = { claims: ['linearizable'], operations: ['read', 'write'], options: [], roles: [], bugs: [] };

const listing: Listing = {
  systems: [
    {
      ...system,
      name: 'chain',
      kind: 'protocol',
      summary: 'Chain replication.',
      options: [reads],
      roles: ['head'],
      bugs: [staleRead],
    },
    { ...system, name: 'mykv', kind: 'store', summary: 'A key-value store.' },
  ],
  workloads: [{ name: 'set', summary: 'Adds elements to sets.', options: [keys], decides: ['eventual'] }],
  programWorkloads: [{ name: 'echo', summary: 'Echoes.', options: [], decides: ['echo-integrity'] }],
  nemeses: [
    {
      name: 'kill',
      summary: 'Kills nodes.',
      variants: [
        { name: 'one', summary: 'One node.', minimumNodes: 1 },
        { name: 'minority', summary: 'A minority.', minimumNodes: 3 },
      ],
    },
  ],
  reports: [{ name: 'json', summary: 'results.json' }],
};

test('the overview has one line per name', () => {
  expect(formatOverview(listing)).toMatchInlineSnapshot(`
    "Systems (--system):
      chain  Chain replication.

    Stores (--system):
      mykv   A key-value store.

    Workloads (--workload):
      set    Adds elements to sets.

    Workloads of node programs (--bin FILE --workload):
      echo   Echoes.

    Nemeses (--nemesis):
      kill   Kills nodes.

    Reports:
      json   results.json

    Run harness list NAME for details, as in harness list raft."
  `);
});

test('the details show claims, options, planted bugs and variants', () => {
  expect(formatDetails(listing, 70)).toMatchInlineSnapshot(`
    "chain (system)
      Chain replication.
      Claims by default: linearizable
      Operations: read, write
      Roles: head. These nemeses can target a role, as in kill:head: kill,
      membership, partition, pause

    Options (--set), with their defaults:
      reads=tail  Read mode. (tail, any)

    Planted bugs (--bug):
      stale-read  Reads skip the log. Try --nemesis kill; uses --workload
                  set.

    mykv (system)
      A key-value store.
      Claims by default: linearizable
      Operations: read, write

    set (workload)
      Adds elements to sets.
      Can check: eventual

    Options (--set), with their defaults:
      keys=5  Number of keys. (1 to 9)

    echo (workload of node programs)
      Echoes.
      Can check: echo-integrity

    kill (nemesis)
      Kills nodes.

    Variants (--nemesis):
      kill:one       One node.
      kill:minority  A minority. Needs at least 3 nodes.

    json (report)
      results.json"
  `);
});
