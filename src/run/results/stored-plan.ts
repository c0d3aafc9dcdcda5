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
import type { Duration } from '../../core/time.ts';
import { anyConsistencyModels, workloadProperties } from '../../protocol/guarantees.ts';
import { type ChurnPreset, churnPresets } from '../schedule/churn/profile.ts';
import { type PatternName, patternNames } from '../schedule/real/pattern.ts';
import type { RunReport } from '../../report/run-report.ts';
import type { RunSize, Shrinkage } from '../../report/shrinkage.ts';
import { storedOptions, upgradeFlagName } from '../../core/options/stored-names.ts';
import { failOnChoices } from '../../report/notices.ts';
import { installHooksFor } from '../../stored/install.ts';
import { markSites } from '../../stored/site-ids/site-aliases.ts';
import { findOnPath } from './find-on-path.ts';
import type { PlannedNetwork } from '../plan/network.ts';
import {
  type PlannedPattern,
  type PlannedSchedule,
  type RunPlan,
  type Source,
  derivableTimes,
  secondRecoveries,
  nameScenarios,
  scriptIn,
} from '../plan/plan.ts';
import { type Script, faultsIn } from '../plan/script.ts';
import { disturbanceSchema, formatScript, scriptSchema } from '../script/script-format.ts';
import { findScriptProblem } from '../script/script-problems.ts';
import { plannedSchedule } from './schedule-file.ts';
import { duration, timingFields } from '../history/marks.ts';

export interface StoredPlan {
  readonly schema: 1;
  readonly startedAt: string;
  readonly versions: RunReport['versions'];
  /** The command that repeats the run. */
  readonly command: string;
  readonly plan: RunPlan;
}

/** The name of the file in a run's folder that holds the script, if the run follows one. */
export const scriptFile = 'script.json';

/** The stored form of a fault pattern. Simulated bursts and churn have no `faultPattern`: `strikes` and `shifts` imply them. */
interface StoredPattern {
  /** The pace: the system's longest timeout, from which the timing of short faults is derived. */
  readonly strikes?: Duration | undefined;
  /** The number of quorum changes. */
  readonly shifts?: number | undefined;
  readonly churnProfile?: ChurnPreset | undefined;
  readonly faultPattern?: PatternName | undefined;
  readonly schedule?: PlannedSchedule | undefined;
}

/** The stored form of a plan. Fields keep their former names, so that stored files stay compatible. */
type PlanFile = Omit<StoredPlan, 'plan'> & {
  readonly plan: Omit<RunPlan, 'source' | 'pattern' | 'network' | 'claim' | 'stallTime'> &
    StoredPattern & {
      readonly weather: RunPlan['network'];
      readonly promise?: RunPlan['claim'];
      readonly recoveryTime?: RunPlan['stallTime'];
      readonly source: StoredSource | null;
      /** Set in test.json if the run follows a script. */
      readonly script?: typeof scriptFile | undefined;
    };
  /** Set in a script file. */
  readonly script?: Script | undefined;
};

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

/** The network profile. Like `nodeLimits` and `liveness`, it is missing from the plans of older versions. */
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
  startedIn: v.optional(v.string()),
  defaults: v.array(v.pipe(v.string(), v.transform(upgradeFlagName))),
  // A field that is missing here would be dropped silently when a run is read.
} satisfies Record<Exclude<keyof StoredSource, 'executable'>, unknown>);
const nodeLimits = v.object({ memory: v.nullable(number), cpus: v.nullable(number) });
const cluster = v.object({ nodes: v.string(), faults: v.nullable(v.string()) });

export const runSizeSchema: v.GenericSchema<unknown, RunSize> = v.object({
  faults: count(0),
  disturbances: count(0),
  operations: count(0),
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

const schema: v.GenericSchema<unknown, PlanFile> = v.object({
  schema: v.literal(1, 'expected 1; a newer version of harness may have written this file'),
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
    source: v.optional(v.nullable(sourceSchema), null),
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
    strikes: v.optional(duration),
    churnProfile: v.optional(v.picklist(churnPresets)),
    assertions: v.optional(v.literal(false)),
    collectsAssertions: v.optional(v.boolean()),
    faultPattern: v.optional(v.picklist(patternNames)),
    shifts: v.optional(count(1)),
    schedule: v.optional(plannedSchedule),
    seed: count(0),
    attemptTimeout: duration,
    operationTimeout: duration,
    timing: v.optional(v.object(timingFields)),
    derived: v.optional(v.array(v.picklist(derivableTimes))),
    weather: v.optional(network, {}),
    nodeLimits: v.optional(nodeLimits, { memory: null, cpus: null }),
    liveness: v.optional(v.boolean(), false),
    recoveryTime: v.optional(duration),
    convergenceTime: v.optional(duration),
    upgradeFrom: v.optional(v.union([v.string(), v.literal(true)])),
    pollsSparingly: v.optional(v.literal(true)),
    secondRecovery: v.optional(v.picklist(secondRecoveries)),
    fileSystem: v.optional(v.literal('posix')),
    revision: v.optional(v.literal(2)),
    prepared: v.optional(v.literal(true)),
    optionalNemeses: v.optional(v.array(v.string())),
    stopsEarly: v.optional(v.boolean()),
    promise: v.optional(v.picklist([...anyConsistencyModels, ...workloadProperties])),
    availability: v.optional(fraction),
    failOn: v.optional(v.array(v.picklist(failOnChoices))),
    expectedTrace: v.optional(v.string()),
    shrunk: v.optional(shrinkage),
    script: v.optional(v.literal(scriptFile)),
  }),
  script: v.optional(scriptSchema),
});

/**
 * Formats the content of test.json. `folder` is the run's folder, or any other path at the same depth in the results
 * folder.
 */
export const formatStoredPlan = (stored: StoredPlan, folder: string): string =>
  `${JSON.stringify(toPlanFile(stored, folder, scriptIn(stored.plan) && scriptFile), null, 2)}\n`;

/** Formats a script file that will be saved in `folder`. Users commit such files, so it has no absolute paths. */
export function formatScriptFile(stored: Omit<StoredPlan, 'command'>, script: Script, folder: string): string {
  const { schema: format, startedAt, versions, plan } = stored;
  const binaries = versions.binaries?.map(({ path, ...hashes }) => ({
    path: isAbsolute(path) ? basename(path) : path,
    ...hashes,
  }));
  const portable = {
    schema: format,
    startedAt,
    versions: binaries === undefined ? versions : { ...versions, binaries },
    command: `harness replay ${scriptFile}`,
    plan: { ...plan, expectedTrace: undefined, source: plan.source && toPortableProgram(plan.source) },
  };
  const fields = JSON.stringify(toPlanFile(portable, folder, undefined), null, 2);
  return `${fields.slice(0, fields.lastIndexOf('\n'))},\n  "script": ${formatScript(script)}\n}\n`;
}

function toPlanFile({ plan, ...rest }: StoredPlan, folder: string, script: PlanFile['plan']['script']): PlanFile {
  const { pattern, network: weather, claim: promise, stallTime: recoveryTime, masks: _masks, ...fields } = plan;
  const source = plan.source && toStoredSource(plan.source, folder);
  const renamed = { ...toStoredPattern(pattern), weather, promise, recoveryTime };
  return { ...rest, plan: { ...fields, ...renamed, ...storedOptions(plan), source, script } };
}

function toStoredPattern(pattern: PlannedPattern): StoredPattern {
  if (pattern.kind === 'long') return {};
  if (pattern.kind === 'schedule') return { schedule: pattern.schedule };
  if (pattern.kind === 'churn')
    return { churnProfile: pattern.profile, strikes: pattern.pace, shifts: pattern.changes };
  if (pattern.kind === 'failovers') return { faultPattern: nameScenarios(pattern), strikes: pattern.pace };
  return { faultPattern: pattern.kind === 'rounds' ? pattern.name : undefined, strikes: pattern.pace };
}

/** Returns advice for a run folder in which a file is missing or damaged. */
export function repairAdvice(folder: string): string {
  const history = ['history.jsonl', 'history.edn'].map((name) => join(folder, name)).find((file) => existsSync(file));
  const again = 'Copy the whole folder again, or repeat the run.';
  return history === undefined ? again : `${again} To check only the history: harness check ${history}`;
}

/** Reads a run's test.json. Throws a UsageError that names the file and the problem. */
export function readStoredPlan(folder: string): StoredPlan {
  const path = join(folder, 'test.json');
  let content: unknown;
  try {
    content = JSON.parse(readFileSync(path, 'utf8'));
  } catch (error) {
    if (error instanceof SyntaxError)
      throw new UsageError(`${path} is damaged: ${error.message}. ${repairAdvice(folder)}`, { cause: error });
    throw new UsageError(`Cannot read ${path}: ${messageOf(error)}. Pass a run folder, for example store/latest.`);
  }
  const parsed = v.safeParse(schema, content);
  if (parsed.success) {
    if (parsed.output.plan.script !== undefined) return readScriptFile(join(folder, scriptFile));
    return fromPlanFile(parsed.output, folder);
  }
  const [issue] = parsed.issues;
  throw new UsageError(`${path} is not a valid test plan: ${v.getDotPath(issue) ?? 'top level'}: ${issue.message}.`);
}

/**
 * The maximum size of a script file. For comparison, a recording of the longest run that `explore` generates takes a
 * few megabytes.
 */
export const maxScriptBytes: number = 2 ** 27;

/** Reads a script file. Throws a UsageError that names the file and the problem. */
export function readScriptFile(path: string): StoredPlan {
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
  const parsed = v.safeParse(schema, { ...content, script: markSites(content.script) }, { abortEarly: true });
  if (!parsed.success) throw damaged(`${v.getDotPath(parsed.issues[0]) ?? 'top level'}: ${parsed.issues[0].message}`);
  const { script, plan } = parsed.output;
  const problem =
    plan.environment === 'sim' ? script && findScriptProblem(script, plan) : 'plan.environment is not sim';
  if (typeof problem === 'string') throw damaged(problem);
  return fromPlanFile(parsed.output, dirname(path));
}

function fromPlanFile({ plan, script, ...rest }: PlanFile, folder: string): StoredPlan {
  const {
    script: _file,
    strikes: pace,
    shifts,
    churnProfile,
    faultPattern = 'long',
    schedule,
    weather,
    promise,
    recoveryTime,
    ...fields
  } = plan;
  // A script or a schedule takes precedence, because older versions also stored the fault settings of the original run
  // beside it.
  const readPattern = (): PlannedPattern => {
    if (script !== undefined) return { kind: 'script', script, pace };
    if (schedule !== undefined) return { kind: 'schedule', schedule };
    if (faultPattern === 'failovers' || faultPattern === 'recoveries')
      return pace === undefined
        ? { kind: 'long' }
        : { kind: 'failovers', pace, ...(faultPattern === 'recoveries' && { needsNoElection: true }) };
    if (plan.environment !== 'sim' && faultPattern !== 'long') return { kind: 'rounds', name: faultPattern, pace };
    if (pace === undefined) return { kind: 'long' };
    return shifts === undefined
      ? { kind: 'bursts', pace }
      : { kind: 'churn', pace, changes: shifts, profile: churnProfile };
  };
  const source = plan.source && locateSource(plan.source, folder);
  const renamed = { network: weather, claim: promise, ...(recoveryTime !== undefined && { stallTime: recoveryTime }) };
  installHooksFor(script === undefined ? [] : faultsIn(script).map(({ fault }) => fault), source);
  return { ...rest, plan: { ...fields, pattern: readPattern(), ...renamed, source } };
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
  /** Relative to the directory in which the harness was started. Older runs have an absolute path. */
  readonly path: string;
  /** The directory in which the harness was started, relative to the run folder. Missing in older runs. */
  readonly startedIn?: string | undefined;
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
function locateSource({ startedIn = '', args, ...source }: StoredSource, runFolder: string): Source {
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
