/**
 * The format of schedule.json. Every run writes this file, and `--schedule` reads it. Users may also write it by hand.
 */
import { readFileSync } from 'node:fs';
import * as v from 'valibot';
import { UsageError, messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { type Instant, milliseconds } from '../../core/time.ts';
import { affectedNodes } from '../../environments/faults.ts';
import type { ScriptedFault } from '../../nemesis/scripted-scheduler.ts';
import { faultLog } from '../judge/fault-log.ts';
import type { PlannedSchedule } from '../plan/plan.ts';
import { openEnd } from '../plan/scheduled-faults.ts';
import { type MarkEvent, fault, mainPhaseStart } from './marks.ts';

const instant = v.custom<Instant>((value) => Number.isFinite(value) && Number(value) >= 0, 'expected nanoseconds');
const node = v.custom<NodeId>((value) => typeof value === 'string', 'expected a node name');

const timesFrom = v.optional(v.literal('main-phase', 'expected "main-phase"'));

/** The schema of a schedule as stored in test.json. */
export const plannedSchedule: v.GenericSchema<unknown, PlannedSchedule> = v.object({
  file: v.string(),
  timesFrom,
  faults: v.array(
    v.object({
      nemesis: v.string(),
      variant: v.string(),
      targets: v.string(),
      nodes: v.array(node),
      fault,
      at: instant,
      until: instant,
    }),
  ),
});

const schema = v.object({
  timesFrom,
  faults: v.pipe(
    v.array(
      v.object({
        fault,
        nemesis: v.optional(v.string()),
        variant: v.optional(v.string(), 'scheduled'),
        targets: v.optional(v.string()),
        nodes: v.optional(v.array(node)),
        begunAt: instant,
        /** Null if the fault lasts until the end of the run. */
        endAt: v.nullish(instant),
      }),
    ),
    v.minLength(1, 'expected at least one fault'),
  ),
});

const example =
  '{"timesFrom": "main-phase", "faults": [{"fault": {"kind": "kill", "nodes": ["n1"]}, "begunAt": 2000000000, "endAt": 3000000000}]}';

/**
 * Formats the faults of a run, sorted by start time. Times are nanoseconds since the start of the main phase. `endAt`
 * is when healing was requested.
 */
export function formatSchedule(marks: readonly MarkEvent[]): string {
  const origin = mainPhaseStart(marks) ?? 0;
  const sinceMain = (time: number | null): number | null => (time === null || time === Infinity ? null : time - origin);
  const faults = faultLog(marks).map(({ begin, begunAt, active, endedAt, proof, healed }) => {
    const { mark: _mark, ...planned } = begin;
    const times = { begunAt: begunAt - origin, endAt: sinceMain(active.to), endedAt: sinceMain(endedAt) };
    return { ...planned, ...times, proof, healed };
  });
  return `${JSON.stringify({ schema: 1, timesFrom: 'main-phase', faults }, null, 2)}\n`;
}

/**
 * Reads a schedule file. If the run has a liveness phase (`hasLiveness`), the liveness faults in the file are skipped,
 * because that phase injects its own. Otherwise they become ordinary faults.
 * @throws UsageError with the file and the problem.
 */
export function readSchedule(file: string, hasLiveness: boolean): PlannedSchedule {
  let content: unknown;
  try {
    content = JSON.parse(decode(readFileSync(file)));
  } catch (error) {
    throw new UsageError(`Cannot read the schedule ${file}: ${messageOf(error)}. Example: ${example}`);
  }
  const parsed = v.safeParse(schema, content);
  if (!parsed.success) {
    const [issue] = parsed.issues;
    const location = v.getDotPath(issue) ?? 'top level';
    throw new UsageError(`${file} is not a schedule: ${location}: ${issue.message}. Example: ${example}`);
  }
  const faults = parsed.output.faults
    .filter(({ nemesis }) => !hasLiveness || nemesis !== 'liveness')
    .map((one): ScriptedFault => {
      const nodes = one.nodes ?? nodesIn(one.fault);
      const nemesis = one.nemesis === undefined || one.nemesis === 'liveness' ? one.fault.kind : one.nemesis;
      const { variant, targets = nodes.join(' ') } = one;
      return { nemesis, variant, targets, nodes, fault: one.fault, at: one.begunAt, until: one.endAt ?? openEnd };
    });
  const problem = findProblem(faults);
  if (problem !== null) throw new UsageError(`${file} ${problem}`);
  return { file, ...(parsed.output.timesFrom === undefined ? {} : { timesFrom: parsed.output.timesFrom }), faults };
}

/** Decodes UTF-8, or UTF-16 with a byte order mark as written by PowerShell. The decoder strips the mark. */
const decode = (bytes: Uint8Array): string =>
  new TextDecoder(bytes[0] === 0xff ? 'utf-16le' : bytes[0] === 0xfe ? 'utf-16be' : 'utf-8').decode(bytes);

/** Detects mistakes that would leave the faults without effect. The returned message follows the file name. */
function findProblem(faults: readonly ScriptedFault[]): string | null {
  if (faults.length === 0) return 'contains only faults of a liveness phase. Remove --liveness to inject them.';
  const reversed = faults.find(({ at, until }) => until < at);
  if (reversed !== undefined)
    return `has a ${reversed.fault.kind} that ends before it starts. endAt is a time like begunAt, not a duration.`;
  if (faults.every(({ until }) => until < milliseconds(1)))
    return `ends within the first millisecond. Give times in nanoseconds. Example: ${example}`;
  return null;
}

const nodesIn = (one: ScriptedFault['fault']): readonly NodeId[] => [...new Set(affectedNodes(one))];
