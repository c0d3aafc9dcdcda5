/** What the summary says about outages, shards and dead nodes, for excerpts of real runs. */
import { expect, it } from 'vitest';
import { summaryText } from '../../reports/console.ts';
import { rateCaption } from '../../reports/plots/captions.ts';
import { recheckFixture } from './stored-runs.ts';

/** Returns a row of the verbose summary. */
async function row(run: string, name: string): Promise<string | undefined> {
  const text = summaryText((await recheckFixture(run)).report, { folder: null, colour: false, verbose: true });
  return new RegExp(`^ {2}${name} .*(?:\\n {14}.*)*`, 'm').exec(text)?.[0];
}

it('reports the outage of one shard of Redis Cluster, although the other shards kept serving', async () => {
  expect(await row('redis-cluster-shards', 'outage')).toMatchInlineSnapshot(
    `"  outage      The longest outage lasted 8.4 s: no operation of shard3 succeeded from 39.6 s to 48 s. It started during “kill n3 (primary of shard3)”."`,
  );
  expect(rateCaption((await recheckFixture('redis-cluster-shards')).report)).toMatchInlineSnapshot(
    `"58.2% of writes succeeded while nodes were killed. The longest outage of all operations in all groups at once lasted 864 ms, starting at 47.1 s."`,
  );
});

it('gives each fault only the leaders, outages and losses of the shards that it hit', async () => {
  expect(await row('redis-cluster-shards', 'by fault')).toMatchInlineSnapshot(`
    "  by fault    during and after                               from    for     counted until  counted in         new leader  write outage  lost writes                      stale reads
                  partition n2 (primary of shard2) | n1 n3 n4 …  25.8 s  13.9 s  51.4 s         shard2             n6          1.42 s        66                               4
                  kill n3 (primary of shard3)                    39.6 s  23.3 s  77.7 s         shard3             n4          8.49 s        none seen                        none seen
                  partition n1 (primary of shard1) | n2 n3 n4 …  51.4 s  15.8 s  77.7 s         shard1             n5          395 ms        25                               none seen
                  partition n5 (primary of shard1) | n1 n2 n3 …  77.7 s  17.1 s  the end        shard1             n1          –             25                               2
                  kill n2 n5                                     84.9 s  9.6 s   the end        shard1 and shard2  n1          –             54 (25 in shard1, 29 in shard2)  4"
  `);
});

it('gives no bound on staleness if writes were lost', async () => {
  expect(await row('redis-cluster-shards', 'staleness')).toMatchInlineSnapshot(`
    "  staleness   8 of 376 reads were stale, by up to 37 writes and 69.2 s
                  lag of all reads: p50 0 writes and 0 ns, p99 37 writes and 43.7 s
                  Acknowledged writes were lost, so no bound on staleness describes this run."
  `);
});

it('advises neither longer faults nor more time if a replica of PostgreSQL never comes back', async () => {
  const { headline, reasons } = (await recheckFixture('replica-never-returns')).report.outcome;
  expect([headline, ...reasons]).toMatchInlineSnapshot(`
    [
      "Inconclusive: n2 (postgres_replica) did not come back after the kill at 27 s. Calls failed with: connect ECONNREFUSED 10.213.192.11:5432",
      "The cluster did not recover in time (15 s): n2 did not respond.",
      "n2 last answered a call at 27.2 s, and 71 calls to it failed with: connect ECONNREFUSED 10.213.192.11:5432",
      "Failover was not tested: 6 faults hit the leader for up to 7.4 s, but no other node took over.",
    ]
  `);
});
