import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { describeObservation } from '../core/observed/observation-text.ts';
import type { Fault } from '../environments/faults.ts';
import type { RunReport } from '../report/run-report.ts';
import type { PlanRequest } from './plan/expand.ts';
import { readRecording } from './results/read-run.ts';
import { type FinishedRun, finish, writeReports } from './finish.ts';
import { run } from './run.ts';
import { type FakeBehaviour, fakeEnvironment, serve } from './testing/fake-cluster.ts';
import { fakeCatalogue, fakeTest, ledger } from './testing/fake-test.ts';

let resultsFolder = '';
beforeEach(() => {
  resultsFolder = mkdtempSync(join(tmpdir(), 'run-'));
});
afterEach(() => rmSync(resultsFolder, { recursive: true }));

const limits = { milliseconds: 10_000, bytes: 2 ** 28, workers: 0 };

const runFake = (behaviour: FakeBehaviour = {}, request: Partial<PlanRequest> = {}): Promise<FinishedRun> =>
  run({
    test: fakeTest({ nemesis: ['cut'], nemesisInterval: 1, ...request }),
    environment: fakeEnvironment(behaviour),
    resultsFolder,
    version: '9.9.9',
    program: 'harness',
    limits,
    signal: new AbortController().signal,
  });

/** Strips the parts of a report that depend on wall-clock time. */
const withoutTimings = ({ durations: { run: length }, ...report }: RunReport): object => ({ ...report, length });

it.for([
  [undefined, 'passes', 'local', false],
  [undefined, 'warns', 'local', true],
  [undefined, 'is undecided', 'local', true],
  [undefined, 'cannot start', 'local', true],
  ['always', 'passes', 'local', true],
  ['never', 'is undecided', 'local', false],
  ['never', 'cannot start', 'local', false],
  ['never', 'passes', 'attached', true],
] as const)('with keepData %s, a run that %s on %s nodes keeps its data: %s', async ([keepData, end, name, keeps]) => {
  const fake = fakeEnvironment(
    end === 'warns' ? { inspect: () => ({ ok: true, value: { role: 'leader', term: 1 } }) } : {},
  );
  let node = '';
  const deploy: typeof fake.deploy = async (deployment, signal) => {
    node = join(deployment.directory ?? resultsFolder, 'n1');
    mkdirSync(join(node, 'data'), { recursive: true });
    for (const path of ['node.log', 'data/table']) writeFileSync(join(node, path), '');
    if (end === 'cannot start') throw new Error(end);
    return await fake.deploy(deployment, signal);
  };
  const planned = fakeTest(end === 'is undecided' ? { timeLimit: 1, rate: 1 } : {});
  const test = { ...planned, plan: { ...planned.plan, environment: name } };
  const settings = { test, resultsFolder, keepData, version: '', program: '', limits };
  const exitCode = await run({
    ...settings,
    environment: { ...fake, name, deploy },
    signal: new AbortController().signal,
  }).then(
    ({ report }) => report.outcome.exitCode,
    () => null,
  );
  expect(exitCode).toBe({ passes: 0, warns: 0, 'is undecided': 2, 'cannot start': null }[end]);
  expect(readdirSync(node).toSorted()).toEqual(keeps ? ['data', 'node.log'] : ['node.log']);
});

describe('a run of a correct store', () => {
  it('is valid, and its folder contains the expected files', async () => {
    const { report, folder } = await runFake();
    expect(report.outcome).toMatchObject({
      kind: 'valid',
      exitCode: 0,
      headline: 'Ledger passed: the history is linearizable.',
    });
    expect(report.counts.ok).toBeGreaterThan(200);
    expect(report.counts.okDuringFaults).toBeGreaterThan(10);
    expect(report.leaderChanges).toBe(0);
    expect(readdirSync(folder?.path ?? '').toSorted()).toEqual([
      'harness.log',
      'history.edn',
      'history.jsonl',
      'schedule.json',
      'test.json',
    ]);
    const { faults } = JSON.parse(readFileSync(join(folder?.path ?? '', 'schedule.json'), 'utf8')) as {
      faults: unknown[];
    };
    expect(faults).toHaveLength(report.faults.length);
  });

  it('is named after the workload that ran, even if that is known only once the cluster is up', async () => {
    const test = fakeTest({ nemesis: ['cut'], nemesisInterval: 1 });
    const { folder, report } = await run({
      test: { ...test, plan: { ...test.plan, workload: 'register' } },
      completed: () => test,
      environment: fakeEnvironment({}),
      resultsFolder,
      version: '9.9.9',
      program: 'harness',
      limits,
      signal: new AbortController().signal,
    });
    expect(folder?.name).toMatch(/^ledger-scribble-cut\//);
    expect(report.name).toBe(folder?.name);
    expect(readdirSync(resultsFolder).toSorted()).toEqual(['latest', 'ledger-scribble-cut']);
    expect(readFileSync(join(folder?.path ?? '', 'harness.log'), 'utf8')).toContain(report.outcome.headline);
  });

  it('reports the requested faults that were never injected', async () => {
    const { report } = await runFake({}, { nemesis: ['cut:first', 'cut:seventh'], nodeCount: 7 });
    expect(report.outcome.reasons).toMatchInlineSnapshot(`
      [
        "No cut:seventh fault was injected. Run longer, or select fewer nemeses.",
      ]
    `);
  });

  it('gets the same verdict when analyzed again from its folder', async () => {
    const { report, folder } = await runFake();
    const again = readRecording(folder?.path ?? '', fakeCatalogue, 'harness');
    const second = await finish(again.recording, limits, again.folder);
    expect(withoutTimings(second.report)).toEqual({
      ...withoutTimings(report),
      durations: undefined,
      length: report.durations.run,
    });
  });
});

describe('a run with problems', () => {
  it('is a violation when the store loses a write', async () => {
    let writes = 0;
    const { report } = await runFake({
      serve: (body, state) => (body.type === 'write' && ++writes === 20 ? [body.value ?? null] : serve(body, state)),
    });
    expect(report.outcome).toMatchObject({ kind: 'violated', exitCode: 1 });
    expect(report.models[0]?.counterexamples[0]?.sentence).toMatch(/./);
  });

  it('is inconclusive when no fault took effect, even if every read was correct', async () => {
    const { report } = await runFake({ inject: () => ({ ok: false, error: 'the link still delivers' }) });
    expect(report.models[0]?.valid).toBe(true);
    expect(report.outcome).toMatchObject({ kind: 'inconclusive', exitCode: 2 });
    expect(report.outcome.reasons[0]).toMatchInlineSnapshot(`"No cut fault was confirmed."`);
  });

  it('is inconclusive when a fault did not heal', async () => {
    const { report } = await runFake({ heal: () => ({ ok: false, error: 'still cut' }) });
    expect(report.outcome).toMatchObject({ kind: 'inconclusive', exitCode: 2 });
  });

  it('is a finding when a node threw, even if every read was correct', async () => {
    const { report } = await runFake({
      findings: [{ kind: 'crash', node: 'n1' as never, at: 1 as never, text: 'boom' }],
    });
    expect(report.outcome).toMatchObject({ kind: 'finding', exitCode: 1, reasons: ['crash on n1: boom'] });
  });

  it('ends early and is inconclusive when the environment fails', async () => {
    const troubles = (now: number): readonly string[] => (now > 1.5e9 ? ['The engine does not answer any more.'] : []);
    const { report, history } = await runFake({ failures: troubles });
    expect(report.outcome).toMatchObject({ kind: 'inconclusive', exitCode: 2 });
    expect(report.outcome.reasons).toContain('The environment failed: The engine does not answer any more.');
    expect(report.findings).toEqual([]);
    expect(history.at(-1)?.time).toBeLessThan(1.7e9);
  });

  it.each([
    [{ kind: 'store-remark', text: 'Writes are not synced.' }, 'valid', 1, 0],
    [{ kind: 'unused-volumes', use: 'unwritten' }, 'inconclusive', 1, 0],
    [{ kind: 'skipped-services', services: ['ui'] }, 'valid', 0, 1],
  ] as const)('stores the observation %j, and gives it its effect', async (observation, kind, reasons, warnings) => {
    const live = await runFake({ finalObservations: [observation] });
    const rechecked = await finish(readRecording(live.folder!.path, fakeCatalogue, 'harness').recording, limits, null);
    const count = (texts: readonly string[]) => texts.filter((one) => one === describeObservation(observation)).length;
    for (const { report, warnings: printed } of [live, rechecked])
      expect([report.outcome.kind, count(report.outcome.reasons), count(printed)]).toEqual([kind, reasons, warnings]);
  });

  it.each([
    ['an unknown kind', [{ kind: 'from-a-later-version' }]],
    ['missing fields', [{ kind: 'unconnected-nodes' }]],
    ['no list', null],
  ])('stays inconclusive if the observations of a stored note have %s', async (_, observations) => {
    const { folder } = await runFake({ finalObservations: [{ kind: 'late-healing' }] });
    const { recording } = readRecording(folder!.path, fakeCatalogue, 'harness');
    const value = { mark: 'note', text: 'Too late.', observations };
    const events = recording.events.map((event) => (event.f === 'note' ? { ...event, value } : event));
    const { outcome } = (await finish({ ...recording, events }, limits, null)).report;
    expect([outcome.kind, outcome.reasons[0]]).toEqual(['inconclusive', 'Too late.']);
  });

  it('is inconclusive, not a violation, when the faults exceeded the assumptions of the claim', async () => {
    const test = fakeTest({ nemesis: ['cut'], nemesisInterval: 1 });
    const claims = (): ReturnType<typeof ledger.claims> =>
      ledger.claims({ bug: null, values: {} }, []).map((claim) => ({ ...claim, assumes: { maxDown: 0 } }));
    const isolating = (fault: Fault): Fault => ({ ...fault, kind: 'kill', nodes: ['n1' as never] });
    const [selection] = test.selections;
    const variants = selection?.variants.map((variant) => ({
      ...variant,
      plan: (view: Parameters<typeof variant.plan>[0]) => {
        const planned = variant.plan(view);
        return planned === null ? null : { ...planned, fault: isolating(planned.fault) };
      },
    }));
    const { report } = await run({
      test: {
        ...test,
        system: { ...ledger, claims },
        selections: [{ ...selection, variants, exceedsAssumptions: true } as never],
      },
      environment: fakeEnvironment({ serve: (body, state) => (body.type === 'read' ? [99] : serve(body, state)) }),
      resultsFolder: null,
      version: '9.9.9',
      program: 'harness',
      limits,
      signal: new AbortController().signal,
    });
    expect(report.models[0]).toMatchObject({ valid: false, claimed: true, judged: false });
    expect(report.models[0]?.summary).toMatch(/; not enforced, because 1 node was down or cut off at once, /);
    expect(report.outcome).toMatchObject({ kind: 'inconclusive', exitCode: 2 });
  });

  it('reports the remarks of the system about its options and the number of its nodes', async () => {
    const remarks = (_options: unknown, nodes: readonly string[]): readonly string[] => [`${nodes.length} scribes.`];
    const { report } = await run({
      test: { ...fakeTest(), system: { ...ledger, remarks } },
      environment: fakeEnvironment({ serve }),
      resultsFolder: null,
      version: '9.9.9',
      program: 'harness',
      limits,
      signal: new AbortController().signal,
    });
    expect(report.outcome).toMatchObject({ kind: 'valid', reasons: ['3 scribes.'] });
  });

  it('sums the counters of the nodes and lets the system interpret them', async () => {
    const figures = ({ lines = 0 }: { readonly [name: string]: number }): readonly string[] => [`${lines} lines.`];
    const { report } = await run({
      test: { ...fakeTest(), system: { ...ledger, figures } },
      environment: fakeEnvironment({
        serve,
        inspect: (node) => ({
          ok: true,
          value: { role: 'scribe', term: 1, leads: node === 'n1', counters: { lines: 7 } },
        }),
      }),
      resultsFolder: null,
      version: '9.9.9',
      program: 'harness',
      limits,
      signal: new AbortController().signal,
    });
    expect(report).toMatchObject({ counters: { lines: 21 }, figures: ['21 lines.'], leaderChanges: 0 });
  });

  it('writes the stack trace of a harness error to harness.log', async () => {
    const serveBadly = (): never => {
      throw new Error('the fake broke');
    };
    await expect(runFake({ serve: serveBadly })).rejects.toThrow('the fake broke');
    const [name = ''] = readdirSync(resultsFolder).filter((file) => file !== 'latest');
    expect(readFileSync(join(resultsFolder, name, 'latest/harness.log'), 'utf8')).toContain('run.test.ts');
  });
});

describe('a history that was cut short', () => {
  const cutShort = async (change: (text: string) => string) => {
    const { folder } = await runFake();
    const path = join(folder?.path ?? '', 'history.jsonl');
    writeFileSync(path, change(readFileSync(path, 'utf8')));
    const { recording, folder: again } = readRecording(folder?.path ?? '', fakeCatalogue, 'harness');
    return (await finish(recording, limits, again)).report;
  };

  it('is at best inconclusive without its end mark', async () => {
    const { outcome, models } = await cutShort((text) => `${text.trimEnd().split('\n').slice(0, -1).join('\n')}\n`);
    expect(models[0]?.valid).toBe(true);
    expect(outcome).toMatchObject({
      kind: 'inconclusive',
      reasons: ['The run was cut short: its history has no end mark. Run it again.'],
    });
  });

  it('drops a torn last line, and treats open operations as info', async () => {
    const { outcome, counts } = await cutShort((text) => text.slice(0, Math.floor(text.length / 2)));
    expect(outcome.kind).toBe('inconclusive');
    expect(outcome.reasons).toContain('The last line of the history is incomplete and was ignored.');
    expect(counts.ok + counts.info + counts.fail).toBe(counts.operations);
  });

  it('is rejected with the line number when any other line is malformed', async () => {
    const broken = (text: string): string => text.replace(/\n[^\n]*\n[^\n]*\n/, '\n{"index":1,\n$&');
    await expect(cutShort(broken)).rejects.toThrow(/history\.jsonl: Line 2: expected a JSON object, found /);
  });
});

describe('the reports of a run', () => {
  it('are all written even if one reporter throws, and the failure is printed', async () => {
    const finished = await runFake();
    const printed: string[] = [];
    const reporter = (name: string, write: () => Promise<void>) => ({ name, summary: '', write });
    await writeReports(
      finished,
      [
        reporter('broken', async () => {
          throw new Error('no ink');
        }),
        { name: 'good', summary: '', write: (_run, _history, files) => files.write('good.txt', 'here') },
      ],
      { print: (text) => void printed.push(text), colour: false },
    );
    expect(printed).toMatchInlineSnapshot(`
      [
        "The broken report failed: no ink",
      ]
    `);
    expect(readFileSync(join(finished.folder?.path ?? '', 'good.txt'), 'utf8')).toBe('here');
  });

  it('list the files of earlier reporters that have a summary', async () => {
    const finished = await runFake();
    const listed: unknown[] = [];
    const report = await writeReports(
      finished,
      [
        { name: 'first', summary: '', write: (_run, _history, files) => files.write('a.png', 'here', 'a picture') },
        { name: 'second', summary: '', write: (_run, _history, files) => files.write('b.txt', 'here') },
        { name: 'last', summary: '', write: async ({ files }) => void listed.push(files.at(-1)) },
      ],
      { print: () => {}, colour: false },
    );
    expect(listed).toEqual([{ path: 'a.png', summary: 'a picture' }]);
    expect(report.files).toEqual([...finished.report.files, ...listed]);
  });
});
