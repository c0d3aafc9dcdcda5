/**
 * Reads and writes test.json, which holds the complete plan of a run so that it can be analyzed or repeated later. A
 * script file has the same fields and also the script, so that it can be replayed on its own.
 */
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import * as v from 'valibot';
import { decodeText } from '../../core/decode-text.ts';
import { environmentNames } from '../../core/environment-traits.ts';
import { ignoreErrors, UsageError, messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { type CurrentFormat, currentFormat } from '../../core/file-format.ts';
import type { Duration } from '../../core/time.ts';
import { anyConsistencyModels, workloadProperties } from '../../protocol/guarantees.ts';
import { churnPresets } from '../schedule/churn/profile.ts';
import { faultPatterns } from '../schedule/real/pattern.ts';
import type { RunReport } from '../../report/run-report.ts';
import type { RunSize, Shrinkage } from '../../report/shrinkage.ts';
import { upgraded } from '../../stored/format.ts';
import { upgradePlanFile } from '../../stored/plan.ts';
import { failOnChoices } from '../../report/notices.ts';
import { findOnPath } from './find-on-path.ts';
import type { PlannedNetwork } from '../plan/network.ts';
import {
  type PlannedPattern,
  type RunPlan,
  type Source,
  derivableTimes,
  secondRecoveries,
  paceIn,
} from '../plan/plan.ts';
import { maskedOptions } from '../plan/secret-options.ts';
import { type Script } from '../plan/script.ts';
import { disturbanceSchema, formatScript, scriptSchema } from '../script/script-format.ts';
import { findScriptProblem } from '../script/script-problems.ts';
import { plannedSchedule } from './schedule-file.ts';
import { duration, timingFields } from '../history/marks.ts';
import { upgradeRecipe } from '../../stored/recipe.ts';

export interface StoredPlan {
  readonly startedAt: string;
  readonly versions: RunReport['versions'];
  /** The command that repeats the run. */
  readonly command: string;
  readonly plan: RunPlan;
}

export interface ReadPlan extends StoredPlan {
  /** The format version in which the plan was saved, before any upgrade. The run's history file has the same version. */
  readonly format: number;
}

/** The name of the file in a run's folder that holds the script, if the run follows one. */
export const scriptFile = 'script.json';

/**
 * The fault pattern as it is saved, without the script of a replay. A script is long, so only a script file has it, in a
 * separate field after the plan.
 */
type StoredPattern =
  | Exclude<PlannedPattern, { kind: 'script' }>
  | { readonly kind: 'script'; readonly pace?: Duration | undefined };

interface PlanFile extends Omit<StoredPlan, 'plan'> {
  readonly schema: CurrentFormat;
  readonly plan: Omit<RunPlan, 'source' | 'pattern'> & {
    readonly source: StoredSource | null;
    readonly pattern: StoredPattern;
  };
  readonly script?: Script | undefined;
}

const number = v.pipe(v.number(), v.finite());
const fraction = v.pipe(number, v.minValue(0), v.maxValue(1));
const count = (min: number) => v.pipe(v.number(), v.safeInteger(), v.minValue(min));
/** Rejects arrays, which valibot accepts as records and as objects with only optional fields. */
const notArray = v.pipe(
  v.unknown(),
  v.check((given) => !Array.isArray(given), 'expected an object'),
);
const values = v.pipe(notArray, v.record(v.string(), v.union([v.string(), number, v.boolean()])));
const node = v.custom<NodeId>((value) => typeof value === 'string', 'expected a node name');

const network = v.pipe(
  notArray,
  v.partial(
    v.object({
      delay: v.pipe(
        v.strictTuple([duration, duration]),
        v.check(([min, max]) => min <= max, 'expected the shorter delay first'),
      ),
      clientDelay: duration,
      slowShare: fraction,
      slowest: duration,
      loss: fraction,
      duplication: fraction,
      oldShare: fraction,
      oldest: duration,
      heldShare: fraction,
      longestHold: duration,
      staleShare: fraction,
      maxStale: duration,
      repairLoss: fraction,
      maxInitDelay: duration,
      exponential: duration,
      lateShare: fraction,
      latest: duration,
      echoShare: fraction,
      echoWithin: duration,
    }),
  ),
  v.transform((given) => given as PlannedNetwork),
);
const sourceSchema = v.object({
  flag: v.picklist(['system', 'config', 'bin', 'client', 'lab']),
  path: v.string(),
  client: v.optional(v.string()),
  config: v.optional(v.string()),
  compose: v.optional(v.array(v.string())),
  services: v.optional(v.record(v.string(), v.array(v.string()))),
  kubernetes: v.optional(
    v.object({
      context: v.string(),
      namespace: v.string(),
      selector: v.optional(v.string()),
      secret: v.optional(v.string()),
      agentImage: v.optional(v.string()),
      relayImage: v.optional(v.string()),
      allowDataLoss: v.optional(v.boolean()),
    }),
  ),
  name: v.optional(v.string()),
  args: v.optional(v.array(v.string())),
  startedIn: v.string(),
  defaults: v.array(v.string()),
  // A field that is missing here would be dropped silently when a run is read.
} satisfies Record<Exclude<keyof StoredSource, 'executable'>, unknown>);
const nodeLimits = v.object({ memory: v.nullable(number), cpus: v.nullable(number) });
const cluster = v.object({ nodes: v.string(), faults: v.nullable(v.string()) });

export const runSizeSchema: v.GenericSchema<unknown, RunSize> = v.object({
  faults: count(0),
  disturbances: count(0),
  operations: count(0),
  unit: v.exactOptional(v.picklist(['command', 'race'])),
  clients: count(0),
  nodes: count(1),
  seconds: number,
});
const shrinkage: v.GenericSchema<unknown, Shrinkage> = v.object({
  from: v.nullable(v.string()),
  seed: v.exactOptional(count(0)),
  trace: v.exactOptional(v.string()),
  before: runSizeSchema,
  after: runSizeSchema,
  anomaly: v.exactOptional(v.object({ before: v.string(), after: v.string() })),
  isComplete: v.boolean(),
  neededFaults: v.array(count(1)),
  neededDisturbances: v.array(disturbanceSchema),
});

const pattern: v.GenericSchema<unknown, StoredPattern> = v.variant('kind', [
  v.object({ kind: v.literal('long') }),
  v.object({ kind: v.literal('bursts'), pace: duration }),
  v.object({ kind: v.literal('failovers'), pace: duration, needsNoElection: v.exactOptional(v.literal(true)) }),
  v.object({
    kind: v.literal('churn'),
    pace: duration,
    changes: count(1),
    profile: v.optional(v.picklist(churnPresets)),
  }),
  v.object({
    kind: v.literal('rounds'),
    name: v.picklist(faultPatterns.filter((name) => name !== 'long')),
    pace: v.optional(duration),
  }),
  v.object({ kind: v.literal('schedule'), schedule: plannedSchedule }),
  v.object({ kind: v.literal('script'), pace: v.optional(duration) }),
]);

const schema: v.GenericSchema<unknown, PlanFile> = v.object({
  schema: v.literal(currentFormat),
  startedAt: v.string(),
  versions: v.object({
    harness: v.string(),
    node: v.string(),
    store: v.exactOptional(v.nullable(v.string())),
    cpu: v.exactOptional(v.string()),
    binaries: v.exactOptional(
      v.array(v.object({ path: v.string(), sha256: v.string(), content: v.exactOptional(v.string()) })),
    ),
  }),
  command: v.string(),
  plan: v.object({
    system: v.string(),
    source: v.nullable(sourceSchema),
    bug: v.nullable(v.string()),
    systemOptions: values,
    workload: v.string(),
    workloadOptions: values,
    nemeses: v.array(v.string()),
    environment: v.picklist(environmentNames),
    environmentReason: v.string(),
    cluster: v.optional(cluster),
    nodes: v.pipe(v.array(node), v.minLength(1)),
    concurrency: count(1),
    rate: v.pipe(number, v.gtValue(0)),
    timeLimit: duration,
    nemesisInterval: duration,
    pattern,
    assertions: v.optional(v.literal(false)),
    seed: count(0),
    attemptTimeout: duration,
    operationTimeout: duration,
    timing: v.optional(v.object(timingFields)),
    derived: v.optional(v.array(v.picklist(derivableTimes))),
    network,
    nodeLimits,
    liveness: v.boolean(),
    stallTime: v.optional(duration),
    convergenceTime: v.optional(duration),
    upgradeFrom: v.optional(v.union([v.string(), v.literal(true)])),
    secondRecovery: v.optional(v.picklist(secondRecoveries)),
    fileSystem: v.optional(v.literal('posix')),
    prepared: v.optional(v.literal(true)),
    optionalNemeses: v.optional(v.array(v.string())),
    stopsEarly: v.optional(v.boolean()),
    cutAt: v.optional(duration),
    claim: v.optional(v.picklist([...anyConsistencyModels, ...workloadProperties])),
    availability: v.optional(fraction),
    failOn: v.optional(v.array(v.picklist(failOnChoices))),
    expectedTrace: v.optional(v.string()),
    shrunk: v.optional(shrinkage),
  }),
  script: v.optional(scriptSchema),
});

/**
 * Formats the content of test.json. `folder` is the run's folder, or any other path at the same depth in the results
 * folder.
 */
export const formatStoredPlan = (stored: StoredPlan, folder: string): string =>
  `${JSON.stringify(toPlanFile(stored, folder), null, 2)}\n`;

/** Formats a script file that will be saved in `folder`. Users commit such files, so it has no absolute paths. */
export function formatScriptFile(stored: Omit<StoredPlan, 'command'>, script: Script, folder: string): string {
  const { startedAt, versions, plan } = stored;
  const binaries = versions.binaries?.map(({ path, ...hashes }) => ({
    path: isAbsolute(path) ? basename(path) : path,
    ...hashes,
  }));
  const portable = {
    startedAt,
    versions: binaries === undefined ? versions : { ...versions, binaries },
    command: `harness replay ${scriptFile}`,
    plan: {
      ...plan,
      pattern: { kind: 'script', script, pace: paceIn(plan) } as const,
      expectedTrace: undefined,
      source: plan.source && toPortableProgram(plan.source),
    },
  };
  const fields = JSON.stringify(toPlanFile(portable, folder), null, 2);
  return `${fields.slice(0, fields.lastIndexOf('\n'))},\n  "script": ${formatScript(script)}\n}\n`;
}

function toPlanFile({ startedAt, versions, command, plan }: StoredPlan, folder: string): PlanFile {
  const { masks: _masks, ...fields } = plan;
  const stored = {
    ...fields,
    source: plan.source && toStoredSource(plan.source, folder),
    systemOptions: maskedOptions(plan),
    pattern: toStoredPattern(plan.pattern),
  };
  return { schema: currentFormat, startedAt, versions, command, plan: stored };
}

function toStoredPattern(planned: PlannedPattern): StoredPattern {
  if (planned.kind === 'script') return { kind: 'script', pace: planned.pace };
  if (planned.kind !== 'failovers') return planned;
  const { scenarios: _scenarios, ...stored } = planned;
  return stored;
}

/** Returns advice for a run folder in which a file is missing or damaged. */
export function repairAdvice(folder: string): string {
  const history = ['history.jsonl', 'history.edn'].map((name) => join(folder, name)).find((file) => existsSync(file));
  const again = 'Copy the whole folder again, or repeat the run.';
  return history === undefined ? again : `${again} To check only the history: harness check ${history}`;
}

/** Reads a run's test.json. Throws a UsageError that names the file and the problem. */
export function readStoredPlan(folder: string): ReadPlan {
  const path = join(folder, 'test.json');
  let content: unknown;
  try {
    content = JSON.parse(readFileSync(path, 'utf8'));
  } catch (error) {
    if (error instanceof SyntaxError)
      throw new UsageError(`${path} is damaged: ${error.message}. ${repairAdvice(folder)}`, { cause: error });
    throw new UsageError(`Cannot read ${path}: ${messageOf(error)}. Pass a run folder, for example store/latest.`);
  }
  const file = parsePlanFile(
    content,
    path,
    (problem) => new UsageError(`${path} is not a valid test plan: ${problem}.`),
  );
  const stored = file.plan.pattern;
  return stored.kind === 'script' ? readScriptFile(join(folder, scriptFile)) : fromPlanFile(file, stored, folder);
}

/**
 * The maximum size of a script file. For comparison, a recording of the longest run that `explore` generates takes a
 * few megabytes.
 */
export const maxScriptBytes: number = 2 ** 27;

/** Reads a script file. Throws a UsageError that names the file and the problem. */
export function readScriptFile(path: string): ReadPlan {
  const damaged = (problem: string): UsageError =>
    new UsageError(`${path} is not a valid script: ${problem}. Restore the file, or shrink the original run again.`);
  let content: unknown;
  try {
    if (statSync(path).size > maxScriptBytes) throw new Error(`it is larger than ${maxScriptBytes / 2 ** 20} MB`);
    content = JSON.parse(decodeText(readFileSync(path)));
  } catch (error) {
    if (error instanceof SyntaxError) throw damaged(`it is not complete JSON (${error.message})`);
    throw new UsageError(`Cannot read the script ${path}: ${messageOf(error)}.`);
  }
  if (typeof content !== 'object' || content === null || !('script' in content))
    throw new UsageError(`${path} contains no script. Pass a run folder, or the ${scriptFile} of a shrunk run.`);
  const file = parsePlanFile(content, path, damaged);
  const { script, plan } = file;
  if (script === undefined || plan.pattern.kind !== 'script') throw damaged('plan.pattern.kind is not script');
  const problem = findScriptProblem(script, plan);
  if (problem !== null) throw damaged(problem);
  return fromPlanFile(file, { ...plan.pattern, script }, dirname(path));
}

type ParsedFile = PlanFile & Pick<ReadPlan, 'format'>;

function parsePlanFile(content: unknown, path: string, invalid: (problem: string) => UsageError): ParsedFile {
  const parsed = v.safeParse(schema, upgraded(content, path, upgradePlanFile, upgradeRecipe), { abortEarly: true });
  if (!parsed.success) throw invalid(`${v.getDotPath(parsed.issues[0]) ?? 'top level'}: ${parsed.issues[0].message}`);
  return { ...parsed.output, format: (content as PlanFile).schema };
}

function fromPlanFile(file: ParsedFile, planned: PlannedPattern, folder: string): ReadPlan {
  const { format, startedAt, versions, command, plan } = file;
  const source = plan.source && locateSource(plan.source, folder);
  return { format, startedAt, versions, command, plan: { ...plan, pattern: planned, source } };
}

/** Returns the plan of a saved run, or null if it cannot be read. */
export function peekPlan(folder: string): RunPlan | null {
  return ignoreErrors(() => readStoredPlan(folder).plan);
}

/**
 * The user's configuration file as stored in test.json. Its path is relative, so that a run can be analyzed in another
 * checkout, for example from a CI artifact.
 */
export interface StoredSource extends Omit<Source, 'path'> {
  /** Absolute, or relative to the directory in which the harness was started. */
  readonly path: string;
  /** The directory in which the harness was started, relative to the run folder. */
  readonly startedIn: string;
}

/**
 * Makes the paths of a source relative. For a node program, paths outside the working directory, such as the
 * interpreter's, are left unchanged. `runFolder` need not exist yet.
 */
const toStoredSource = ({ args, executable: _executable, ...source }: Source, runFolder: string): StoredSource => ({
  ...source,
  path: source.flag === 'bin' ? toLocalPath(source.path) : relative('.', source.path),
  ...(source.config === undefined ? {} : { config: relative('.', source.config) }),
  ...(source.compose === undefined ? {} : { compose: source.compose.map((file) => relative('.', file)) }),
  ...(args === undefined ? {} : { args: args.map(toLocalPath) }),
  startedIn: relative(realPath(resolve(runFolder)), '.'),
});

/** Refers to the files of a node program by relative paths, and to an interpreter on the PATH by its name. */
function toPortableProgram(source: Source): Source {
  if (source.flag !== 'bin') return source;
  const name = basename(source.path);
  const isInstalled = findOnPath(name) === source.path && toLocalPath(source.path) === source.path;
  return { ...source, path: isInstalled ? name : toRelative(source.path), args: source.args?.map(toRelative) };
}

const toRelative = (text: string): string => (isAbsolute(text) && existsSync(text) ? `./${relative('.', text)}` : text);

/** Turns an absolute path within the working directory into one that starts with `./`. Leaves other text unchanged. */
export const toLocalPath = (text: string): string =>
  text.startsWith(`${resolve('.')}${sep}`) && existsSync(text) ? `./${relative('.', text)}` : text;

/**
 * Locates the files of a stored source. Each path is tried first at its original position relative to the run's folder,
 * and then relative to the working directory.
 */
function locateSource({ startedIn, args, ...source }: StoredSource, runFolder: string): Source {
  const locate = (path: string): string | undefined =>
    [resolve(realPath(resolve(runFolder)), startedIn, path), resolve(path)].find((found) => existsSync(found));
  return {
    ...source,
    path: (source.flag === 'bin' ? findOnPath(source.path) : undefined) ?? locate(source.path) ?? resolve(source.path),
    ...(source.config === undefined ? {} : { config: locate(source.config) ?? resolve(source.config) }),
    ...(source.compose === undefined ? {} : { compose: source.compose.map((file) => locate(file) ?? resolve(file)) }),
    ...(args === undefined ? {} : { args: args.map((arg) => (arg.startsWith('./') ? (locate(arg) ?? arg) : arg)) }),
  };
}

/** Resolves the symbolic links in the part of an absolute path that exists. */
const realPath = (path: string): string =>
  existsSync(path) || path === dirname(path) ? realpathSync(path) : join(realPath(dirname(path)), basename(path));
