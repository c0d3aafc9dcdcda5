/**
 * Turns the nemesis events of a history file into intervals, by Jepsen's naming conventions: `start-x` lasts until
 * `stop-x`, `kill` until `start` or `restart`, and `pause` until `resume`. Any other event is shown as an instant.
 */
import { type HistoryEvent, type Value, overlappingCalls, printable } from 'knossos-ts';
import type { FaultSpan } from '../../operations/run-operations.ts';
import { clip, formatValue } from '../../wording.ts';

/** The maximum number of nemesis intervals. More would slow down every view of the page. */
const maxSpans = 2000;

/** Events that describe the history and are not actions of a nemesis. */
const markers: ReadonlySet<string> = new Set([overlappingCalls, 'no-real-time']);

interface OpenSpan extends FaultSpan {
  to: number | null;
  readonly f: string;
  /**
   * The id of the fault. Only histories written by harness have ids, because faults of one kind may overlap in them.
   */
  readonly id: Value | undefined;
}

export function nemesisSpans(events: readonly HistoryEvent[]): readonly FaultSpan[] {
  const ofClients = new Set(events.flatMap(({ process, f }) => (process === 'nemesis' ? [] : f)));
  const spans: OpenSpan[] = [];
  // Jepsen records each action twice: when it is invoked and when it completes.
  let invoked: { readonly f: string; readonly id: Value | undefined } | undefined;
  for (const { process, f, value, time } of events) {
    if (process !== 'nemesis' || markers.has(f) || ofClients.has(f)) continue;
    const { mark, id, targets } = (typeof value === 'object' ? (value ?? {}) : {}) as {
      [name: string]: Value | undefined;
    };
    if (mark !== undefined && mark !== 'begin' && mark !== 'end') continue;
    const isCompletion = mark === undefined && invoked?.f === f;
    invoked = isCompletion ? undefined : { f, id };
    if (isCompletion) continue;
    const at = time / 1e9;
    const ended = spans.filter(
      (span) => span.to === null && (mark === 'end' ? span.id === id : mark === undefined && ends(f, span.f)),
    );
    for (const span of ended) span.to = at;
    if (ended.length > 0 || mark === 'end' || spans.length >= maxSpans) continue;
    const kind = f.replace(/^start-/, '');
    const detail = typeof targets === 'string' ? targets : value === null ? '' : formatValue(value, 50);
    const name = clip(printable(`${kind === 'start' ? 'nemesis' : kind} ${detail}`.trim()), 120);
    const lasts = mark === 'begin' || /^(?:start(?:-|$)|kill$|pause$)/.test(f);
    spans.push({
      from: at,
      to: lasts ? null : at,
      kind: clip(printable(kind), 40),
      name,
      f,
      id: mark === undefined ? undefined : id,
    });
  }
  return spans
    .map(({ from, to, kind, name }) => ({ from, to, kind, name }))
    .toSorted((one, other) => one.from - other.from);
}

/** Whether the action `f` ends the fault that the action `start` began. */
function ends(f: string, start: string): boolean {
  if (start === 'kill') return f === 'start' || f === 'restart';
  return f === (start === 'pause' ? 'resume' : start.replace(/^start/, 'stop'));
}
