/** Every way to a checker: a file with `--model`, `--models` or `--workload`, and a run of a workload. */
import { writeFileSync } from 'node:fs';
import {
  type FormatName,
  HistoryError,
  type HistoryEvent,
  checkFile,
  checkModelsFile,
  fileModels,
  formatHistory,
  judgeConvergence,
  modelsAndLevels,
  operationsIn,
  overallVerdict,
  readWrittenFile,
} from 'knossos-ts';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { type Workload, listProperties } from '../../src/generators/workload.ts';
import type { PastOperations } from '../../src/protocol/invariants.ts';
import { checkImported, importedTest } from '../../src/run/imported/check-imported.ts';
import { checkModels } from '../../src/run/judge/models/consistency.ts';
import { labWorkloads, programWorkloads, recordedWorkloads, workloads } from '../../workloads/index.ts';

export interface Verdict {
  readonly valid: boolean | 'unknown' | 'refused';
  readonly why: string;
  readonly ignoredFields?: readonly string[] | undefined;
}

export interface Input {
  readonly events: readonly HistoryEvent[];
  readonly format: FormatName;
  /** The file to write. */
  readonly path: string;
  /** Whether the history is only a prefix, like that of an interrupted run. */
  readonly isCut: boolean;
  /** Changes each line of the file. */
  readonly edit?: (line: string) => string;
}

type Route = (input: Input) => Promise<Verdict>;

const fromFile =
  (check: (path: string) => Promise<Verdict>): Route =>
  async ({ events, format, path, edit = (line) => line }) => {
    try {
      writeFileSync(path, `${[...formatHistory(events, format)].map(edit).join('\n')}\n`);
      return await check(path);
    } catch (error) {
      if (error instanceof HistoryError) return { valid: 'refused', why: error.message };
      throw error;
    }
  };

const byModel = (model?: (typeof fileModels)[number]): Route =>
  fromFile(async (path) => {
    const { verdict, summary, ignoredFields } = await checkFile(path, { workers: 0, ...(model && { model }) });
    const why =
      verdict.valid === false ? verdict.counterexample.sentence : verdict.valid === true ? summary : verdict.detail;
    return { valid: verdict.valid, why, ignoredFields };
  });

const byLevel = (model: (typeof modelsAndLevels)[number]): Route =>
  fromFile(async (path) => {
    const analysis = await checkModelsFile(path, { workers: 0, models: [model] });
    return {
      valid: overallVerdict(analysis),
      why: JSON.stringify(analysis).slice(0, 600),
      ignoredFields: analysis.ignoredFields,
    };
  });

const byWorkload = (workload: (typeof recordedWorkloads)[string]): Route =>
  fromFile(async (path) => {
    const test = importedTest({ workload, claim: undefined, nemeses: catalogue.nemeses });
    const { outcome, incidents, ignoredFields } = await checkImported(test, workload, await readWrittenFile(path));
    const why = [outcome.headline, ...outcome.reasons, incidents?.[0]?.sentence].join(' ');
    return { valid: outcome.exitCode === 2 ? 'unknown' : outcome.exitCode === 0, why, ignoredFields };
  });

/** Adds the marks of a run, and the node of each process. */
function asRun({ events, isCut }: Input): {
  readonly events: readonly HistoryEvent[];
  readonly finalFrom: number | null;
} {
  const start = events.findIndex(({ final }) => final === true);
  const mark = (phase: string, { time }: HistoryEvent): HistoryEvent =>
    ({
      index: 0,
      time,
      process: 'nemesis',
      type: 'info',
      f: 'phase',
      key: null,
      value: { mark: 'phase', phase },
    }) as const;
  const all = events.map(({ index, time, process, type, f, key, value }): HistoryEvent => ({
    index,
    time,
    process,
    type,
    f,
    key,
    value,
    node: index < start ? 'n1' : 'n2',
  }));
  if (start !== -1) all.splice(start, 0, mark('final', events[start]!));
  if (!isCut) all.push(mark('end', events.at(-1)!));
  return { events: all.map((event, index) => ({ ...event, index })), finalFrom: isCut || start === -1 ? null : start };
}

/** The replicas' final values are those of the final reads. */
const byPeeks: Route = async (input) => {
  const { events, finalFrom } = asRun(input);
  const operations = operationsIn(events);
  const reads = operations.filter(({ called, type }) => type === 'ok' && called > (finalFrom ?? Infinity));
  const peeks = reads.map(({ key, output, completedAt }) => ({ replica: 'n1', key, value: output, time: completedAt }));
  const { verdict } = judgeConvergence(operations, peeks, { since: 0, replicas: ['n1'] });
  return { valid: verdict.valid, why: JSON.stringify(verdict) };
};

function inRun(prefix: string, workload: Workload): readonly (readonly [string, Route])[] {
  const decided = workload.decides.map(({ model }): readonly [string, Route] => [
    model,
    async (input) => {
      if (model === 'eventual' && workload.peeks === true) return byPeeks(input);
      const { events, finalFrom } = asRun(input);
      const result =
        model === 'eventual'
          ? workload.settlement!(operationsIn(events), finalFrom ?? Infinity)
          : (await checkModels([model], workload, events, { milliseconds: 600_000, bytes: 2 ** 30, workers: 0 })).get(
              model,
            )!;
      return { valid: result.valid, why: JSON.stringify(result).slice(0, 600) };
    },
  ]);
  const own = listProperties(workload).map((property): readonly [string, Route] => [
    property.name,
    async (input) => {
      const { events, finalFrom } = asRun(input);
      const result = property.check(operationsIn(events), finalFrom);
      return { valid: result.valid, why: result.valid === false ? result.violation.sentence : result.summary };
    },
  ]);
  return [...decided, ...own].map(([name, route]) => [`${prefix} ${name}`, route]);
}

function listsOrders(ids: readonly string[], { ok, indeterminate }: PastOperations): boolean {
  const possible = [...ok, ...indeterminate].map(({ id }) => id);
  return ok.every(({ id }) => ids.includes(id)) && ids.every((id) => possible.includes(id));
}

// The workloads `commands` and `races` also need the faults of a run, so their verdicts are tested in their own folders.
const { commands: _commands, races: _races, ...judgedByOperations } = workloads;

const invariants = workloads['invariants'].forSystem!({
  kind: 'store',
  own: {
    operations: { order: {} },
    invariants: { always: { atomic: true, check: listsOrders }, eventually: { check: listsOrders } },
  },
} as never);

/** The routes by name. They are derived from the registries, so a new checker adds one. */
export const routes: ReadonlyMap<string, Route> = new Map([
  ['detected', byModel()],
  ...fileModels.map((model) => [`--model ${model}`, byModel(model)] as const),
  ...modelsAndLevels.map((model) => [`--models ${model}`, byLevel(model)] as const),
  ...Object.entries(recordedWorkloads).map(([name, workload]) => [`--workload ${name}`, byWorkload(workload)] as const),
  ...Object.entries({ ...judgedByOperations, invariants, ...programWorkloads, ...labWorkloads }).flatMap(
    ([name, workload]) => inRun(`run ${name}`, workload),
  ),
]);
