/**
 * Runs `harness test` with random combinations of flags. Whatever the flags, harness must not crash or blame a correct
 * system, `check` must reach the same verdict, and the printed command must repeat the run.
 */
import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { execa } from 'execa';
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { sampleSize } from '../../../knossos-ts/src/testing/sample-size.ts';
import { needs } from '../../../src/environments/testing/needs.ts';
import { noChoices } from '../../../src/frontend/options/flag.ts';
import { testFlags } from '../../../src/frontend/options/run-flags.ts';
import { type CommandResult, TempProject, hangLimit, program } from '../temp-project.ts';
import { type Combination, drawFlags, drawnFlags, mayFail, toWords, undrawnFlags } from './draw-flags.ts';

const firstSeed = Number(process.env['FIRST_SEED'] ?? 1);
const counts = { sim: sampleSize(5, 12, 200), local: sampleSize(1, 2, 20), docker: sampleSize(0, 0, 20) };
const whyNoEngine = counts.docker === 0 ? null : (await import('../../docker/engine.ts')).whyNoEngine;
const refused = 254;

const project = new TempProject();
const read = (...parts: readonly string[]): string => readFileSync(project.path(...parts), 'utf8');
const readJson = (...parts: readonly string[]) => JSON.parse(read(...parts)) as { readonly [field: string]: unknown };

/** Returns the folder of a run that has saved its plan in the results folder, if there is one. */
const findRun = (store: string): string | undefined =>
  listFolders(store)
    .flatMap(listFolders)
    .findLast((folder) => existsSync(project.path(folder, 'test.json')));

const listFolders = (parent: string): readonly string[] =>
  (existsSync(project.path(parent)) ? readdirSync(project.path(parent), { withFileTypes: true }) : []).flatMap(
    (entry) => (entry.isDirectory() ? `${parent}/${entry.name}` : []),
  );

beforeEach(() => {
  vi.stubEnv('HARNESS_PLOTS', '');
  // Keep the annotations and the summary of `--reporter github` out of the CI job that runs this test.
  vi.stubEnv('GITHUB_STEP_SUMMARY', project.path('summary.md'));
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  return () => write.mockRestore();
});

beforeAll(async () => {
  mkdirSync(project.path('known'));
  writeFileSync(project.path('empty.config.mjs'), 'export default {};\n');
  const flags = '--system raft --env sim --node-count 3 --nemesis partition,kill --nemesis-interval 1 --time-limit 3';
  await project.inProcess(...`test ${flags} --seed 1 --store recorded`.split(' '));
});
afterAll(() => project[Symbol.dispose]());

test('every flag of test is either drawn or left out for a reason', () => {
  const listed = [...Object.keys(drawnFlags), ...Object.values(undrawnFlags).flat()];
  expect(listed.toSorted()).toEqual([...Object.keys(testFlags(noChoices)), 'verbose'].toSorted());
});

function expectReports({ json, reporter = '', seeds }: Combination, { code, out }: CommandResult): void {
  // Several runs on real nodes print one line each.
  const documents = seeds === undefined || out.startsWith('{\n') ? [out] : out.split('\n');
  expect(() => json === 'on' && documents.map((text): unknown => JSON.parse(text))).not.toThrow();
  expect(json !== 'record.json' || readJson(json)['exitCode'] === code, 'the record has the exit code').toBe(true);
  expect(!reporter.includes('junit') || read('junit.xml').includes('<testcase'), 'JUnit has a test case').toBe(true);
}

async function expectSameVerdict(run: string, store: string): Promise<void> {
  const { outcome } = readJson(run, 'results.json');
  const { code } = await project.inProcess('check', run, '--store', store);
  expect(readJson(run, 'results.json')['outcome']).toEqual(outcome);
  expect(outcome).toMatchObject({ exitCode: code });
}

async function expectRepeatable(run: string, { env, store }: Combination): Promise<void> {
  const { command, plan } = readJson(run, 'test.json');
  const again = `${store}-again`;
  const printed = String(command)
    .replace(/^.*? test /, 'test ')
    .replace(/ --store \S+/, '');
  const words = [...printed.replaceAll("'", '').split(' '), '--store', again];
  await (env === 'sim' ? project.inProcess(...words) : runUntilPlanned(words, again));
  const repeated = findRun(again);
  if (repeated === undefined) throw new Error(`No run was saved by: ${printed}`);
  expect(readJson(repeated, 'test.json')['plan']).toEqual(plan);
  expect(env !== 'sim' || read(repeated, 'history.jsonl') === read(run, 'history.jsonl'), 'same history').toBe(true);
}

/** Interrupts the run once it has saved its plan, because real nodes would not repeat the history anyway. */
async function runUntilPlanned(words: readonly string[], store: string): Promise<void> {
  const running = execa(process.execPath, [program, ...words], {
    cwd: project.folder,
    reject: false,
    timeout: hangLimit,
  });
  await expect
    .poll(() => running.nodeChildProcess.exitCode !== null || findRun(store) !== undefined, { interval: 50 })
    .toBe(true);
  running.kill('SIGINT');
  await running;
}

/** Lists what is wrong with the exit code and the output. */
function listProblems(flags: Combination, code: number, text: string, isSaved: boolean): readonly string[] {
  const wasForeseeable = /no claim guarantees progress\.|workload cannot check this model\./.test(text);
  const problems = {
    'harness crashed': ![0, 1, 2, refused].includes(code) || /^\s+at .*:\d+:\d+/m.test(text),
    'a correct system was blamed': code === 1 && !mayFail(flags),
    'a message has an unformatted value': /undefined|NaN|\[object /.test(text),
    'the warning was wrong': code === 0 && text.includes('the run cannot pass'),
    'a warning is missing': wasForeseeable && !/^Warning: /m.test(text),
    'the refusal came after the run had started': code === refused && isSaved,
    // Of several seeds, those that pass need not be saved.
    'the run was not saved': code !== refused && flags.seeds === undefined && !isSaved,
  };
  return Object.entries(problems).flatMap(([problem, isFound]) => (isFound ? problem : []));
}

for (const [env, count] of Object.entries(counts).filter(([, size]) => size > 0))
  describe(`in ${env}`, needs(env === 'docker' ? whyNoEngine : null), () => {
    const combinations = Array.from({ length: count }, (_, index) => drawFlags(env, firstSeed + index));
    const accepted: Combination[] = [];

    for (const flags of combinations)
      test(`harness test ${toWords(flags).join(' ')}`, async () => {
        const { store = '' } = flags;
        for (const file of ['junit.xml', 'record.json']) rmSync(project.path(file), { force: true });
        const result = await project.inProcess('test', ...toWords(flags));
        const text = `${result.out}\n${result.err}`;
        const run = findRun(store);
        expect(listProblems(flags, result.code, text, run !== undefined), `Output:\n${text}`).toEqual([]);
        if (result.code === refused) return;
        accepted.push(flags);
        expectReports(flags, result);
        if (run === undefined) return;
        await expectSameVerdict(run, store);
        await expectRepeatable(run, flags);
      });

    test('most combinations ran, and one of those had --claim', () => {
      expect(accepted.length).toBeGreaterThan(count / 2);
      expect(accepted.some(({ claim }) => claim !== undefined)).toBe(true);
    });
  });
