/**
 * Builds the lanes for diverged replicas: the writes of the conflicting values, and below them the final value on each
 * node.
 */
import { type HistoryEvent, type Operation, type Value, keyedOperations, operationsIn } from 'knossos-ts';
import type { Evidence } from '../../../src/report/incident.ts';
import { moment, shown, shownKey } from '../../wording.ts';
import { laneName } from './node-lanes.ts';
import type { Item, Lane } from './scene.ts';

export type Replicas = Extract<Evidence, { kind: 'replicas' }>;

const valueId = (value: Value): string => shown(value, 10_000);

/** Returns the last write of each value that a node held, plus the lost write. */
export function findWrites({ key, held, lost }: Replicas, history: readonly HistoryEvent[]): readonly Operation[] {
  const last = new Map<string, Operation>();
  const values = new Set(held.map(({ value }) => valueId(value)));
  for (const operation of keyedOperations(operationsIn(history))(key)) {
    const { f, input, type } = operation;
    const written = valueId(f === 'cas' && Array.isArray(input) ? ((input as readonly Value[])[1] ?? null) : input);
    if (f !== 'read' && type !== 'fail' && values.has(written)) last.set(written, operation);
  }
  const writes = [...last.values()].filter(({ id }) => id !== lost?.id);
  return [...writes, ...(lost === null ? [] : [lost])].toSorted((one, other) => one.invokedAt - other.invokedAt);
}

/**
 * Adds each node's final value to its lane. If the values differ, the offending nodes are marked. If they agree, all
 * nodes are marked, unless a lost write is marked instead.
 */
export function addFinalValues(
  lanes: readonly Lane[],
  { key, held, lost }: Replicas,
  offending: readonly string[],
): readonly Lane[] {
  const end = Math.max(0, ...held.map(({ at }) => at));
  const differ = new Set(held.map(({ value }) => valueId(value))).size > 1;
  return lanes.map((lane) => {
    const own = held.filter(({ node }) => laneName(node) === lane.name);
    const items = own.map(({ node, value, at }): Item => {
      const wrong = differ ? offending.includes(node) : lost === null;
      return {
        from: end / 1e9,
        to: end / 1e9,
        look: wrong ? 'impossible' : 'operation',
        operation: null,
        open: false,
        colour: 't-read',
        label: `holds ${shown(value, 18)}`,
        verdict: '',
        lines: [`${lane.name} holds ${shown(value, 200)} for key ${shownKey(key)}`, `at ${moment(at)}`],
      };
    });
    return { ...lane, items: [...lane.items, ...items] };
  });
}
