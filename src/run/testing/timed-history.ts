/** Builds the history of a run from calls and faults whose times are given in seconds. */
import { type HistoryEvent, type Operation, type Value, operationsIn } from 'knossos-ts';
import { instant } from '../../core/time.ts';
import type { Fault } from '../../environments/faults.ts';
import { type LoggedFault, faultLog } from '../facts/fault-log.ts';
import { type Mark, type MarkEvent, markEvent, marksOf } from '../history/marks.ts';

export type TimedEvent = Omit<HistoryEvent, 'index'>;

const toTime = (seconds: number): number => Math.round(seconds * 1e9);

export const mark = (at: number, one: Mark): readonly TimedEvent[] => [markEvent(instant(toTime(at)), one)];

let processes = 0;

/** A call by a process of its own. `value` is the input of a write, or the result of a read. */
export function call(
  at: number,
  node: string,
  f: 'read' | 'write',
  key: string,
  value: Value,
  { type = 'ok', latency = 0.01 }: { readonly type?: HistoryEvent['type']; readonly latency?: number } = {},
): readonly TimedEvent[] {
  const common = { process: processes++, f, key };
  const error = type === 'ok' ? {} : { error: { code: null, text: 'refused' } };
  return [
    { ...common, type: 'invoke', time: toTime(at), value: f === 'read' ? null : value },
    { ...common, type, time: toTime(at + latency), value, node, ...error },
  ];
}

/** A fault that is requested at `from`, confirmed at `confirmed`, and healed at `to`. */
export function fault(
  id: number,
  what: Fault,
  from: number,
  to: number,
  confirmed: number = from,
): readonly TimedEvent[] {
  const answer = { id, kind: what.kind, held: true, text: '' };
  const nodes = 'nodes' in what ? what.nodes : [];
  return [
    ...mark(from, {
      mark: 'begin',
      id,
      nemesis: what.kind,
      variant: 'one',
      targets: nodes.join(' '),
      nodes,
      fault: what,
    }),
    ...mark(confirmed, { mark: 'begun', ...answer }),
    ...mark(to, { mark: 'end', id, kind: what.kind }),
    ...mark(to, { mark: 'ended', ...answer }),
  ];
}

export interface TimedHistory {
  readonly events: readonly HistoryEvent[];
  readonly operations: readonly Operation[];
  readonly marks: readonly MarkEvent[];
  readonly faults: readonly LoggedFault[];
}

export function timedHistory(...parts: readonly (readonly TimedEvent[])[]): TimedHistory {
  const events = parts
    .flat()
    .toSorted((one, other) => one.time - other.time)
    .map((event, index) => ({ ...event, index }));
  const marks = marksOf(events);
  return { events, operations: operationsIn(events), marks, faults: faultLog(marks) };
}
