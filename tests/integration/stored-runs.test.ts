/** The wording of saved runs, which are rechecked without their servers, Compose files and clusters. */
import { expect, it } from 'vitest';
import { summaryText } from '../../reports/console.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { recheckFixture } from '../reports/stored-runs.ts';

const recheck = async (name: string): Promise<RunReport> => (await recheckFixture(name)).report;

const firstLines = (run: RunReport): string =>
  summaryText(run, { folder: null, colour: false }).split('\n').slice(0, 3).join('\n');

it('starts with a split brain of MySQL, although stale reads came first', async () => {
  const run = await recheck('two-primaries');
  expect(firstLines(run)).toMatchInlineSnapshot(`
    "✗ Mysql-gr violated linearizability: stale read during a split brain.
      incident    Process 137 read 2 from key k68 at node n3 (node3), 33.5 ms after process 124's write of 3 was acknowledged.
      extent      n2 (node2) and n3 both acted as leader for 7.86 s from 178 s, starting 8.84 s after “partition n2 | n1 n3” and “kill n2 (primary)” had ended. They acknowledged 16 and 51 writes, and neither showed those of the other. Reads of 2 keys were stale."
  `);
  const others = run.incidents?.slice(1).filter(({ promised }) => promised);
  expect(others?.map(({ anomaly, nodes }) => [anomaly, nodes])).toEqual([['stale read', ['n1']]]);
});

it('measures each fault of that run', async () => {
  const text = summaryText(await recheck('two-primaries'), { folder: null, colour: false, verbose: true });
  expect(/^ {2}by fault(?:.*\n){5}/m.exec(text)?.[0]).toMatchInlineSnapshot(`
    "  by fault    during and after                from    for     counted until  new leader  write outage  lost writes  stale reads
                  partition n1 (primary) | n2 n3  48.3 s  34 s    110 s          n2          24.9 ms       none seen    4
                  kill n2 (primary)               110 s   58.8 s  210 s          n3          505 ms        none seen    135
                  partition n2 | n1 n3            130 s   38.3 s  210 s          n3          505 ms        none seen    135
                  kill n1 n2 (primary) n3         210 s   21.5 s  the end        n1          –             none seen    none seen
    "
  `);
});

it('says which nodes of MinIO missed acknowledged objects, and after which fault', async () => {
  expect(firstLines(await recheck('missing-after-restart'))).toMatchInlineSnapshot(`
    "✗ Minio violated linearizability: stale read.
      incident    Process 1 read null from key k55 at node n2 (minio2), although process 134's write of 9 was acknowledged 6.18 ms earlier.
      extent      20 reads of 2 keys were stale at n2, n4 (minio4), for 3.37 s from 254 s, starting 13.2 s after “kill n1 n2 n3 n4” had ended. All of them said that the key was missing. In that period, none was stale at n1 (minio1), n3 (minio3)."
  `);
});

const summary = (run: RunReport): string =>
  summaryText(run, { folder: null, colour: false }).replace(/\n {2}repeat .*/, '');

it('starts with the loss of all keys of Redis, although stale reads and a smaller loss came first', async () => {
  expect(summary(await recheck('redis-ha-wipe'))).toMatchInlineSnapshot(`
    "✗ Redis violated linearizability: lost write. Every key was lost at once.
      incident    Process 52 read null from key k20 at node n2 (redis-redis-ha-server-1), although process 4's cas from 45 to 47 was acknowledged 66.6 s earlier.
      context     Some data was still there at 48 s, and was first found missing at 109 s. Active in between: “partition n3 (primary) | n1 n2” and “kill n1 n2 (primary)”. That read went to n2, which had restarted by 64.4 s.
      extent      All 25 keys that had been written before were found empty. The loss is not limited to the latest writes: it includes data that had lasted for seconds while no fault was active.
      lost        at least 684 acknowledged writes in the whole run, up to 637 of them in this incident
      hint        If a node restarts with missing data and then acts as primary, the replicas copy that state. Check that its data survives a restart, or that it rejoins as a replica. (not verified)
      others      3 more incidents: at least 47 writes lost between 53.5 s and 56.8 s; stale read on n1 (redis-redis-ha-server-0) at 18.9 s; stale read on n1 at 25.6 s
      outage      The longest outage lasted 25.1 s: no write succeeded from 58.1 s to 83.2 s. It started when “kill n1 n2 (primary)” took away the majority at 57.7 s. No operation at all succeeded from 58.1 s to 64.4 s. Another outage: No write succeeded for 7.61 s from 50.5 s, starting during “partition n3 (primary) | n1 n2”, which left a majority connected."
  `);
});

it('reports the outage of PostgreSQL that never ended, and the restart after which a node exited', async () => {
  expect(summary(await recheck('pgaf-outage'))).toMatchInlineSnapshot(`
    "! Tutorial exited unexpectedly. n3 did not come back after a kill. No operation succeeded in the last 373 s of the run.
      outage      No operation succeeded for 373 s, from 403 s until the run ended, 361 s after the last fault. This started during “kill n3” and “partition ring n2 (primary) n1 n4 n3”. 359 calls failed, most often with: connect ECONNREFUSED <address>. Another outage: No write succeeded for 70.4 s from 188 s, starting while no fault was active.
      incident    n3 (node3) exited with code 3: 18:30:42 1 FATAL pg_autoctl is already running with pid 1
      context     This happened 1.5 s after n3 was restarted, following “kill n3”.
      output          18:30:42 1 INFO  Using --ssl-self-signed: pg_autoctl will create self-signed certificates, allowing for encrypted network traffic
                      18:30:42 1 WARN  Self-signed certificates provide protection against eavesdropping; this setup does NOT protect against Man-In-The-Middle attacks nor Impersonation attacks.
                      18:30:42 1 WARN  See https://www.postgresql.org/docs/current/libpq-ssl.html for details
                      18:30:42 1 FATAL pg_autoctl is already running with pid 1"
  `);
});

it('starts with the lost update of NATS that happened while no fault was active', async () => {
  expect(summary(await recheck('nats-no-fault-incident'))).toMatchInlineSnapshot(`
    "✗ Nats violated linearizability: lost update.
      incident    Process 46 and process 35 both ran a successful cas from 40 on key k10 (to 42 and to 41), although 40 was written only once.
      context     No fault was active. “stop n1 (leader)” had ended 2.76 s earlier.
      others      1 more incident: lost update on n2 (nats-1) at 54 s
      outage      The longest outage lasted 8.32 s: no operation succeeded from 42.1 s to 50.4 s. It started during “pause n3 (leader)”, which left a majority connected. Other outages: No operation succeeded for 8.1 s from 18.7 s, starting during “stop n2 (leader)” and “pause n3 (leader)”. No operation succeeded for 6.92 s from 33 s, starting during “stop n1 (leader)” and “pause n3”. No operation succeeded for 1.44 s from 28.6 s, starting while no fault was active. More outages are in results.json."
  `);
});

// These runs of simulated stores come from the cases of store-durability and store-recovery.extended.test.ts.
it.each([
  'no-restart',
  'unreadable-key',
  'refusal-after-full-disk',
  'stuck-leader',
  'stuck-replica',
  'failing-peeks',
  'undeclared-divergence',
  'undeclared-stall',
])('explains the verdict of the run %s', async (name) => {
  const { kind, headline, reasons } = (await recheck(name)).outcome;
  expect([`${kind}: ${headline}`, ...reasons].join('\n')).toMatchSnapshot();
});
