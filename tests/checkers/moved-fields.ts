/** Moves a value that a verdict depends on into a field that no reader knows. */
import type { Value } from 'knossos-ts';

type Written = { readonly [name: string]: Value };

export interface Move {
  /** The name under which the check should report the new field. */
  readonly field: string;
  /** Rewrites one JSON object of the format `jsonl`. Returns it unchanged if it has nothing to move. */
  readonly apply: (event: Written) => Written;
}

const updates: ReadonlySet<Value> = new Set(['write', 'append', 'add', 'enqueue', 'release', 'send', 'broadcast']);

/** The moves by description. Each takes the name of the new field. */
export const moves: { readonly [description: string]: (name: string) => Move } = {
  'the key': (name) => ({
    field: name,
    apply: (event) => (event['key'] === null ? event : { ...event, key: 'same', [name]: event['key'] ?? null }),
  }),
  'the outcome': (name) => ({
    field: name,
    apply: (event) => (isUnsuccessfulUpdate(event) ? { ...event, type: 'ok', [name]: 'timeout' } : event),
  }),
  'the outcome, into the result': (name) => ({
    field: `result.${name}`,
    apply: (event) => (isUnsuccessfulUpdate(event) ? { ...event, type: 'ok', value: { [name]: false } } : event),
  }),
  'the start of a poll': (name) => ({
    field: name,
    apply: (event) =>
      event['f'] === 'poll' && event['type'] === 'invoke' && event['key'] !== null
        ? { ...event, value: null, [name]: event['value'] ?? null }
        : event,
  }),
  'the final flag': (name) => ({
    field: name,
    apply: (event) => (event['final'] === true ? { ...event, final: false, [name]: true } : event),
  }),
};

const isUnsuccessfulUpdate = ({ type, f = null }: Written): boolean =>
  (type === 'info' || type === 'fail') && updates.has(f);
