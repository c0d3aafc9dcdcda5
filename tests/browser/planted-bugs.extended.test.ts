/**
 * Finds each planted bug with `harness explore`, and checks that the first screen of its page shows an operation that
 * makes the history invalid, in at most 150 words.
 */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import {
  type ConsistencyModel,
  type DataTypeName,
  type HistoryEvent,
  check,
  checkTransactions,
  consistencyModels,
  parseJsonLines,
  transactionModels,
} from 'knossos-ts';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { needs } from '../../src/environments/testing/needs.ts';
import { sampleSize } from '../../knossos-ts/src/testing/sample-size.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { systems } from '../../systems/index.ts';
import { TempProject } from '../integration/temp-project.ts';
import { Browser, executable, whyNoBrowser } from './chromium.ts';
import { coveredMarks, firstScreenProblems, overlappingLabels, screens } from './incident-checks.ts';

type Incident = NonNullable<RunReport['incidents']>[number];

interface Planted {
  readonly system: string;
  readonly bug: string;
  readonly nemesis: string;
}

/** These bugs come first, and form the smallest sample. Their pages show a key, a session and transactions. */
const firstBugs = ['raft stale-read', 'raft drop-session-token', 'two-phase-commit vote-not-logged'];
const rank = ({ system, bug }: Planted): number => (firstBugs.includes(`${system} ${bug}`) ? 0 : 1);

const planted: readonly Planted[] = Object.values(systems)
  .flatMap(({ name: system, bugs }) =>
    bugs.map(({ name, nemeses }) => ({ system, bug: name, nemesis: nemeses.join(',') })),
  )
  .toSorted((one, other) => rank(one) - rank(other))
  .slice(0, sampleSize(firstBugs.length, Infinity, Infinity));

/** The models that knossos-ts can check, and so confirm independently of the report. */
const libraryModels: readonly string[] = [...consistencyModels, ...transactionModels];

interface Found {
  readonly run: RunReport;
  readonly events: readonly HistoryEvent[];
  readonly page: string;
}

async function find(project: TempProject, { system, bug, nemesis }: Planted): Promise<Found> {
  const wanted = ['--system', system, '--bug', bug, '--nemesis', nemesis, '--no-shrink'];
  const { code, out, err } = await project.harness('explore', ...wanted, '--seed', '1', '--seeds', '2000');
  expect([code, err, out]).toEqual([1, expect.anything(), expect.anything()]);
  const folder = project.path('store', 'latest');
  expect(readdirSync(folder)).toContain('index.html');
  return {
    run: JSON.parse(readFileSync(join(folder, 'results.json'), 'utf8')) as RunReport,
    events: parseJsonLines(readFileSync(join(folder, 'history.jsonl'), 'utf8')).events,
    page: pathToFileURL(join(folder, 'index.html')).href,
  };
}

/** Returns whether the history is invalid when cut just before, and just after, the completion of an operation. */
async function violatedAround(
  events: readonly HistoryEvent[],
  operation: number,
  model: string,
  dataType: DataTypeName = 'cas-register',
  isKept: (event: HistoryEvent) => boolean = () => true,
): Promise<readonly boolean[]> {
  const { process } = events[operation] as HistoryEvent;
  const end = events.findIndex(({ index, process: other }) => index > operation && other === process);
  // An operation that is still pending may explain the result, until it is known to have failed.
  const rest = events.slice(end + 1);
  const failures = rest.filter(
    (event) => event.type === 'fail' && rest.find((one) => one.process === event.process) === event,
  );
  const cuts = [events.slice(0, end), [...events.slice(0, end + 1), ...failures]];
  const verdicts = await Promise.all(cuts.map((cut) => isValid(cut.filter(isKept), model, dataType)));
  return verdicts.map((valid) => valid === false);
}

/** Selects the writes of the evidence's key, and the reads that it shows. A valid history stays valid without the rest. */
function isWriteOrShown(evidence: Incident['evidence'], events: readonly HistoryEvent[]) {
  const { operations = [] } =
    evidence.kind === 'key' ? evidence.counterexample : evidence.kind === 'cycle' ? evidence : {};
  const shown = new Set(operations.flatMap(({ called, returned }) => [called, returned]));
  const completion = (event: HistoryEvent) =>
    events.slice(event.index).find(({ process, type }) => process === event.process && type !== 'invoke');
  // A refused cas only reads.
  const isRead = (event: HistoryEvent) =>
    event.f === 'read' || (completion(event)?.value as { swapped?: boolean } | null)?.swapped === false;
  return (event: HistoryEvent) => shown.has(event.index) || (event.key === operations[0]?.key && !isRead(event));
}

async function isValid(
  events: readonly HistoryEvent[],
  name: string,
  dataType: DataTypeName,
): Promise<boolean | 'unknown'> {
  if (name === 'linearizable') return (await check(events, { model: dataType, ties: 'ordered' })).verdict.valid;
  const ofTransactions = transactionModels.find((model) => model === name);
  if (ofTransactions !== undefined)
    return checkTransactions(events, { ties: 'ordered' }).verdicts.get(ofTransactions)?.valid ?? 'unknown';
  const model = name as ConsistencyModel;
  return (await check(events, { models: [model], ties: 'ordered' })).verdicts.get(model)?.valid ?? 'unknown';
}

describe('the page of a planted bug shows the cause', needs(whyNoBrowser), () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await Browser.launch(executable ?? '');
  });
  afterAll(async () => {
    await browser?.[Symbol.asyncDispose]();
  });

  test.each(planted)('$system: $bug', async (bug) => {
    using project = new TempProject();
    const { run, events, page: url } = await find(project, bug);
    const [incident] = run.incidents ?? [];
    if (incident === undefined) throw new Error('The report has no incident.');
    const { evidence, models } = incident;
    // Crashes, stalls and diverged replicas have no impossible operation.
    const impossible = 'impossible' in evidence ? evidence.impossible : null;
    // The page explains the weakest violated model.
    const broken = run.models.find(({ model }) => model === models[0])?.impliedBy ?? models[0] ?? '';
    const isCheckable = impossible !== null && libraryModels.includes(broken);
    let sides = isCheckable ? await violatedAround(events, impossible, broken, run.dataType) : [false, true];
    // The worst incident comes first, so other reads may have been impossible before it.
    if (isCheckable && sides[0] === true)
      sides = await violatedAround(events, impossible, broken, run.dataType, isWriteOrShown(evidence, events));
    expect(sides).toEqual([false, true]);

    const { page, errors } = await browser.visit(url);
    for (const [width, height] of screens) {
      await page.setViewportSize({ width, height });
      expect(await firstScreenProblems(page)).toEqual([]);
      const shown = await page.locator('[data-marked]').first().getAttribute('data-operation');
      expect(shown).toBe(impossible === null ? shown : String(impossible));
      expect(await coveredMarks(page)).toEqual([]);
      expect(await overlappingLabels(page)).toEqual([]);
    }
    expect(errors).toEqual([]);
    await page.close();
  });
});
