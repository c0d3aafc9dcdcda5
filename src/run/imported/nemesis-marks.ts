/**
 * Converts the nemesis events of a Jepsen or Maelstrom history into marks. Jepsen writes two events for each action:
 * the request, and the result, which names the affected nodes.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Json } from '../../core/json.ts';
import type { Fault, Link } from '../../environments/faults.ts';
import type { Mark, MarkOf } from '../history/marks.ts';

type Kind = 'partition' | 'kill' | 'pause';

const starts: ReadonlyMap<string, Kind> = new Map([
  ['start-partition', 'partition'],
  ['kill', 'kill'],
  ['pause', 'pause'],
]);

const stops: ReadonlyMap<string, Kind> = new Map([
  ['stop-partition', 'partition'],
  ['start', 'kill'],
  ['resume', 'pause'],
]);

const confirmed = { held: true, text: 'The nemesis reported that it was done.' };

interface NemesisEvent {
  readonly f: string;
  readonly value: Json;
}

/** Returns the marks that replace each event. Unknown actions, and actions that never completed, have none. */
export function nemesisMarks<Event extends NemesisEvent>(
  events: readonly Event[],
): ReadonlyMap<Event, readonly Mark[]> {
  const marks = new Map<Event, readonly Mark[]>();
  let active: readonly { readonly id: number; readonly kind: Kind }[] = [];
  let count = 0;
  let request: Event | undefined;
  for (const event of events) {
    if (request?.f !== event.f) {
      request = event;
      continue;
    }
    const kind = starts.get(event.f);
    if (kind === undefined) {
      const healed = active.filter((fault) => fault.kind === stops.get(event.f));
      active = active.filter((fault) => !healed.includes(fault));
      marks.set(
        request,
        healed.map((fault) => ({ mark: 'end', ...fault })),
      );
      marks.set(
        event,
        healed.map((fault) => ({ mark: 'ended', ...fault, ...confirmed })),
      );
    } else {
      const id = ++count;
      active = [...active, { id, kind }];
      const variant = typeof request.value === 'string' ? request.value.replace(/^:/, '') : kind;
      marks.set(request, [{ mark: 'begin', id, nemesis: kind, variant, ...describeFault(kind, event.value) }]);
      marks.set(event, [{ mark: 'begun', id, kind, ...confirmed }]);
    }
    request = undefined;
  }
  return marks;
}

type Description = Pick<MarkOf<'begin'>, 'fault' | 'targets' | 'nodes'>;

/**
 * Describes a fault from the result of its nemesis action. For a partition, the result is `[:isolated {node #{nodes
 * that it does not hear}}]`. For other faults, it is a map keyed by node.
 */
function describeFault(kind: Kind, result: Json): Description {
  const entries = entriesOf(kind === 'partition' && Array.isArray(result) ? (result[1] as Json) : result);
  const nodes = entries.map(([node]) => node);
  if (kind !== 'partition') return { fault: { kind, nodes }, targets: nodes.join(' '), nodes };
  const sources = new Map(
    entries.map(([node, from]) => [node, Array.isArray(from) ? (from.map(String) as NodeId[]) : []]),
  );
  const cut = nodes.flatMap((to) => (sources.get(to) ?? []).map((from): Link => [from, to]));
  const fault: Fault = { kind, cut };
  const sides = [...new Set([...sources.values()].map((side) => side.join(' ')))];
  return { fault, targets: sides.length === 2 ? sides.toSorted().join(' | ') : `of ${nodes.join(' ')}`, nodes };
}

const entriesOf = (value: Json | undefined): readonly (readonly [NodeId, Json])[] =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? (Object.entries(value) as [NodeId, Json][]).toSorted(([one], [other]) => one.localeCompare(other, 'en'))
    : [];
