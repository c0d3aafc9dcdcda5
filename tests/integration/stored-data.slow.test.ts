/** What earlier versions have stored opens whole, with the verdicts that it had. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { findContradictions } from '../reports/contradictions.ts';
import { readRun } from '../reports/recorded-facts.ts';
import { StoredProject } from './stored-data.ts';

interface Expected {
  /** The number of rows that `harness runs` lists, for each results folder. */
  readonly records?: Record<string, number>;
  /** The exit code of each command. */
  readonly commands?: Record<string, number>;
  /** The scripts that must still fail. */
  readonly scripts?: readonly string[];
  /** Whether the script of each known failure still fails. */
  readonly failures?: Record<string, boolean>;
}

const archives: Record<string, Expected> = {
  'format-1/first-runs': { commands: { 'check kept/history.edn': 0, 'check broken/history.jsonl': 1 } },
  'format-1/matrices': {
    records: { runs: 7, own: 1 },
    commands: {
      'merge shard-1 shard-2': 0,
      'matrix --resume --env sim --jobs 1 --store interrupted': 0,
      'test --system craq --node-count 3 --rate 10 --time-limit 5 --env sim --seed 1 --schedule schedule.json': 0,
    },
  },
  'format-1/scripts': {
    records: { runs: 3 },
    commands: { 'replay script.json': 0, 'replay runs/spanner-append-kill/20261228T012337.270Z': 0 },
    scripts: ['runs/raft-register-partition/20261228T012329.695Z/script.json', 'stale-read.json'],
  },
  'format-1/incidents': {
    records: { runs: 3 },
    commands: { 'logs runs/quorum-register-kill/20261229T175232.265Z --incident 1': 0 },
    scripts: ['runs/quorum-register-kill/20261229T175232.265Z/script.json'],
  },
  'format-1/disk-sweep': {
    records: { runs: 6 },
    commands: { 'merge shard-1 shard-2': 1 },
    scripts: ['runs/set-g-set-disk/20261230T234825.937Z/script.json'],
  },
  'format-1/network-sweep': {
    records: { runs: 5 },
    commands: { 'merge shard-1 shard-2': 1, 'merge crash --store crashed': 1 },
    scripts: ['runs/shop-invariants-packets/20261231T184014.427Z/script.json'],
  },
  'format-1/message-sites': {
    scripts: [
      'runs/single-register-pause/20270101T123624.487Z/script.json',
      'runs/shop-invariants-packets/20270101T123327.764Z/script.json',
      'runs/shop-invariants-packets/20270101T123453.493Z/script.json',
    ],
  },
  'format-1/known-failures': {
    failures: { 'double-count': true, 'full-journal': true, 'stale-read': true, watchdog: true, 'wrong-value': false },
  },
  'format-1/excuses': {
    scripts: ['runs/shards-register-none/20270104T023708.462Z/script.json'],
    failures: { 'late-copy': true, 'stale-read': true },
  },
  'format-1/commands': {
    records: { runs: 3 },
    commands: { 'merge shard-1 shard-2': 0 },
    failures: { 'unlogged-sort': true, 'unsorted-log': true },
  },
  'format-2/each-kind': {
    records: { runs: 2 },
    commands: { 'merge shard-1 shard-2': 0 },
    scripts: ['runs/raft-register-partition/20270106T061601.742Z/script.json'],
    failures: { 'stale-read': true },
  },
  'format-3/each-kind': {
    records: { runs: 1 },
    commands: { 'merge shard-1 shard-2': 0 },
    failures: { 'stale-read': true },
  },
};

const summarize = ({ outcome, counts, faults, findings }: RunReport) => ({
  verdict: outcome.kind,
  counts: [counts.operations, counts.ok, faults.length],
  findings: findings.map(({ kind }) => kind).toSorted(),
});

/**
 * The client of the store `copies` sends every call to the first node, and has no `answeredBy`. Its histories therefore
 * name another node as the one that answered, even while that node is down.
 */
const isExpected = (problem: string): boolean =>
  /^runs\/copies-\S+ silence: n[23] is down .* but answered /.test(problem);

describe.each(Object.entries(archives))('%s', (archive, { records = {}, commands = {}, scripts = [], failures }) => {
  describe('unpacked', needs(whyNoServers), () => {
    let project: StoredProject;
    const harness = (line: string) => project.inProcess(...line.split(' '));
    beforeAll(() => {
      project = new StoredProject(archive);
      project.compile();
    });
    afterAll(() => project[Symbol.dispose]());

    for (const [store, count] of Object.entries(records))
      it(`runs lists the records in ${store}`, async () => {
        expect(JSON.parse((await harness(`runs --store ${store} --json`)).out)).toHaveLength(count);
      });

    for (const [line, code] of Object.entries(commands))
      it(`${line} exits with ${code}`, async () => {
        expect(await harness(line)).toMatchObject({ code });
      });

    for (const script of scripts)
      it(`${script} makes its calls, and fails`, async () => {
        const { code, out } = await harness(`replay ${script} --json`);
        const calls = project.readJson(script).script.actions.filter(({ type }: { type: string }) => type === 'call');
        expect(code).toBe(1);
        expect(JSON.parse(out).counts.operations).toBeGreaterThanOrEqual(calls.length);
      });

    if (failures !== undefined)
      it('the known failures keep their status', async () => {
        const { rows } = JSON.parse((await harness('replay failures --jobs 1 --json')).out);
        const statuses = rows.map((row: { title: string; entry: { stillFails: boolean } }) => [
          row.title,
          row.entry.stillFails,
        ]);
        expect(Object.fromEntries(statuses)).toEqual(failures);
      });

    it('each run keeps its verdict, and its new report agrees with its history', async () => {
      const problems: string[] = [];
      const originals = project.runs
        .flatMap((run) => ['history.jsonl', 'test.json', 'script.json'].map((name) => project.path(run, name)))
        .filter((path) => existsSync(path));
      const read = () => originals.map((path) => readFileSync(path, 'utf8'));
      const stored = read();
      for (const run of project.runs) {
        const before = existsSync(project.path(run, 'results.json')) && project.readJson(run, 'results.json');
        const report = JSON.parse((await project.inProcess('check', run, '--json')).out);
        expect({ run, ...summarize(report) }).toEqual({ run, ...summarize(before || report) });
        problems.push(...findContradictions(await readRun(report, project.path(run))).map((one) => `${run}: ${one}`));
      }
      expect(problems.filter((problem) => !isExpected(problem))).toEqual([]);
      expect(read()).toEqual(stored);
    });
  });
});

const shrunk = 'runs/raft-register-partition/20270106T061601.742Z';

it.each([
  [`${shrunk}/test.json`, 'schema', `check ${shrunk}`],
  [`${shrunk}/script.json`, 'schema', `replay ${shrunk}/script.json`],
  [`${shrunk}/results.json`, 'schema', `logs ${shrunk}`],
  ['shard-1/parts/20270106T061604.253Z-cb58.json', 'schema', 'merge shard-1 shard-2'],
  ['failures/stale-read.json', 'schema', 'replay failures'],
])('%s is refused if it has a newer format', async (file, field, command) => {
  using project = new StoredProject('format-2/each-kind');
  writeFileSync(project.path(file), JSON.stringify({ ...project.readJson(file), [field]: 4 }));
  const { code, err } = await project.inProcess(...command.split(' '));
  expect(code).toBe(254);
  expect(err.replaceAll(/\s+/g, ' ')).toContain('has format 4, but this version of harness reads formats up to 3.');
});
