/** Excerpts of real runs of Compose projects, rechecked without their Compose files. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { summaryText } from '../../reports/console.ts';
import { showCheck } from '../../src/frontend/check/check.ts';
import type { RunReport } from '../../src/report/run-report.ts';

async function recheck(name: string): Promise<RunReport> {
  const root = mkdtempSync(join(tmpdir(), 'stored-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const path = join(root, 'store', 'runs', name);
  cpSync(new URL(`../fixtures/stored-runs/${name}`, import.meta.url), path, { recursive: true });
  writeFileSync(join(path, 'history.jsonl'), gunzipSync(readFileSync(join(path, 'history.jsonl.gz'))));
  let output = '';
  const terminal = { print: (line: string) => void (output += line), note: () => {}, colour: false };
  await showCheck({ json: true }, terminal, { path, flags: {} });
  return JSON.parse(output) as RunReport;
}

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
    "  by fault    during and after                from    for     counted until  new leader  no writes for  lost writes  stale reads
                  partition n1 (primary) | n2 n3  48.3 s  34 s    110 s          n2          ≥ 39.2 s       none seen    4
                  kill n2 (primary)               110 s   58.8 s  210 s          n3          66.9 s         none seen    135
                  partition n2 | n1 n3            130 s   38.3 s  210 s          n3          46.1 s         none seen    135
                  kill n1 n2 (primary) n3         210 s   21.5 s  the end        n1          –              none seen    none seen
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
