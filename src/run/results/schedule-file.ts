/**
 * The format of schedule.json. Every run writes this file, and `--schedule` reads it. Users may also write it by hand.
 */
import { readFileSync } from 'node:fs';
import * as v from 'valibot';
import { readPrimary } from '../../nemesis/target-label.ts';
import { decodeText } from '../../core/decode-text.ts';
import { UsageError, messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { type Instant, milliseconds } from '../../core/time.ts';
import { affectedNodes } from '../../environments/faults.ts';
import { type ScriptedFault, openEnd } from '../schedule/scripted-scheduler.ts';
import { faultLog } from '../facts/fault-log.ts';
import type { PlannedSchedule } from '../plan/plan.ts';
import { type MarkEvent, fault, mainPhaseStart } from '../history/marks.ts';

const instant = v.custom<Instant>((value) => Number.isFinite(value) && Number(value) >= 0, 'expected nanoseconds');
const node = v.custom<NodeId>((value) => typeof value === 'string', 'expected a node name');

const timesFrom = v.optional(v.literal('main-phase', 'expected "main-phase"'));

/** The schema of a schedule as stored in test.json. */
export const plannedSchedule: v.GenericSchema<unknown, PlannedSchedule> = v.object({
  file: v.string(),
  timesFrom,
  matchesRoles: v.optional(v.boolean()),
  seed: v.optional(v.number()),
  faults: v.array(
    v.object({
      nemesis: v.string(),
      variant: v.string(),
      targets: v.string(),
      nodes: v.array(node),
      primary: v.optional(node),
      fault,
      at: instant,
      until: instant,
    }),
  ),
});

const schema = v.object({
  timesFrom,
  prepared: v.optional(v.boolean()),
  faults: v.array(
    v.object({
      fault,
      nemesis: v.optional(v.string()),
      variant: v.optional(v.string(), 'scheduled'),
      targets: v.optional(v.string()),
      nodes: v.optional(v.array(node)),
      primary: v.optional(node),
      begunAt: instant,
      /** Null if the fault lasts until the end of the run. */
      endAt: v.nullish(instant),
    }),
  ),
});

const example =
  '{"timesFrom": "main-phase", "faults": [{"fault": {"kind": "kill", "nodes": ["n1"]}, "begunAt": 2000000000, "endAt": 3000000000}]}';

/**
 * Formats the faults of a run, sorted by start time. Times are nanoseconds since the start of the main phase. `begunAt`
 * and `endAt` are when injection and healing were requested. `primary` is the last known leader at `begunAt`. The faults of a
 * second recovery are left out, because `--second-recovery` repeats them.
 */
export function formatSchedule(marks: readonly MarkEvent[], prepared?: true): string {
  const origin = mainPhaseStart(marks) ?? 0;
  const sinceMain = (time: number | null): number | null => (time === null || time === Infinity ? null : time - origin);
  const leaders = marks.flatMap(({ index, mark }) => (mark.mark === 'leader' ? [{ index, node: mark.node }] : []));
  const chosen = faultLog(marks).filter(({ isOfSecondRecovery }) => isOfSecondRecovery !== true);
  const faults = chosen.map(({ begin, requested, begunAt, active, endedAt, proof, healed }) => {
    const { mark: _mark, ...planned } = begin;
    const times = { begunAt: begunAt - origin, endAt: sinceMain(active.to), endedAt: sinceMain(endedAt) };
    const primary = readPrimary(begin.targets) ?? leaders.findLast(({ index }) => index < requested)?.node;
    return { ...planned, primary, ...times, proof, healed };
  });
  return `${JSON.stringify({ schema: 1, timesFrom: 'main-phase', prepared, faults }, null, 2)}\n`;
}

/**
 * Reads the file of `--schedule`. If the run has a liveness phase (`hasLiveness`), the liveness faults in the file are
 * skipped, because that phase injects its own. Otherwise they become ordinary faults.
 * @throws UsageError with the file and the problem.
 */
export function readSchedule(file: string, hasLiveness: boolean): PlannedSchedule {
  const content = parseFile(file);
  if (content.faults.length === 0) throw notSchedule(file, 'faults', 'expected at least one fault');
  const schedule = toSchedule(file, content, hasLiveness);
  const problem = findProblem(schedule.faults);
  if (problem !== null) throw new UsageError(`${file} ${problem}`);
  return schedule;
}

/** Like `readSchedule`, for the file that a run has saved. That file may have no faults. */
export const readSavedSchedule = (file: string, hasLiveness: boolean): PlannedSchedule =>
  toSchedule(file, parseFile(file), hasLiveness);

type ScheduleFile = v.InferOutput<typeof schema>;

function parseFile(file: string): ScheduleFile {
  let content: unknown;
  try {
    content = JSON.parse(decodeText(readFileSync(file)));
  } catch (error) {
    throw new UsageError(`Cannot read the schedule ${file}: ${messageOf(error)}. Example: ${example}`);
  }
  const parsed = v.safeParse(schema, content);
  if (parsed.success) return parsed.output;
  const [issue] = parsed.issues;
  throw notSchedule(file, v.getDotPath(issue) ?? 'top level', issue.message);
}

const notSchedule = (file: string, location: string, problem: string): UsageError =>
  new UsageError(`${file} is not a schedule: ${location}: ${problem}. Example: ${example}`);

function toSchedule(file: string, content: ScheduleFile, hasLiveness: boolean): PlannedSchedule {
  const faults = content.faults
    .filter(({ nemesis }) => !hasLiveness || nemesis !== 'liveness')
    .map((one): ScriptedFault => {
      const nodes = one.nodes ?? nodesIn(one.fault);
      const nemesis = one.nemesis === undefined || one.nemesis === 'liveness' ? one.fault.kind : one.nemesis;
      // Older files name the leader only in `targets`.
      const { variant, targets = nodes.join(' '), primary = readPrimary(targets) } = one;
      const times = { at: one.begunAt, until: one.endAt ?? openEnd };
      return {
        nemesis,
        variant,
        targets,
        nodes,
        ...(primary === undefined ? {} : { primary }),
        fault: one.fault,
        ...times,
      };
    });
  const origin = content.timesFrom === undefined ? {} : { timesFrom: content.timesFrom };
  return { file, ...origin, ...(content.prepared === true && { prepared: true }), faults };
}

/**
 * Detects mistakes that would leave the faults without effect. Returns an error text to put after the file name, or
 * null.
 */
function findProblem(faults: readonly ScriptedFault[]): string | null {
  const reversed = faults.find(({ at, until }) => until < at);
  if (reversed !== undefined)
    return `has a ${reversed.fault.kind} that ends before it starts. endAt is a time like begunAt, not a duration.`;
  if (faults.length > 0 && faults.every(({ until }) => until < milliseconds(1)))
    return `ends within the first millisecond. Give times in nanoseconds. Example: ${example}`;
  return null;
}

const nodesIn = (one: ScriptedFault['fault']): readonly NodeId[] => [...new Set(affectedNodes(one))];
