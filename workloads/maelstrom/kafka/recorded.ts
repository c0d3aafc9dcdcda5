/**
 * Imports the kafka histories that Maelstrom records. These omit the offsets that a poll requested, the commits, and
 * the listed offsets. The requested offsets are reconstructed by tracking each client's position.
 */
import { noKey } from '../../../src/core/ids.ts';
import type { Json } from '../../../src/core/json.ts';
import type { RecordedConverter, RecordedEvent } from '../../../src/generators/workload.ts';
import type { Call } from '../../../src/protocol/client.ts';
import { listCall } from './consumer.ts';

interface Client {
  /** The client's position in each key's log, or null where it is unknown. */
  positions: Map<string, number | null>;
  /**
   * Whether the last poll did not succeed. The client's position is then uncertain: it has still advanced if only the
   * commit after the poll failed.
   */
  hasFailedPoll: boolean;
}

const items = (value: Json | undefined): readonly Json[] => (Array.isArray(value) ? (value as readonly Json[]) : []);

/** Returns the only micro-operation of a send or poll: `[":send", key, message]` or `[":poll", messages]`. */
const microOperation = ({ value }: RecordedEvent): readonly Json[] => items(items(value)[0]);

/** Jepsen's keys are integers. Maelstrom's are strings, except in its final `assign` operation. */
const textKey = (key: Json): Json => (typeof key === 'number' ? String(key) : key);

export class KafkaConverter implements RecordedConverter {
  readonly #clients = new Map<number, Client>();

  call(invocation: RecordedEvent): Call | 'skip' | null {
    const { f, value, fields } = invocation;
    const client = this.#client(invocation);
    if (client.hasFailedPoll) client.positions = new Map([...client.positions.keys()].map((key) => [key, null]));
    client.hasFailedPoll = f === 'poll';
    if (f === 'crash') return 'skip';
    if (f === 'poll') return { f, key: noKey, value: Object.fromEntries(client.positions) };
    if (f === 'send') {
      const [, written = null, message] = microOperation(invocation);
      const key = textKey(written);
      return typeof key === 'string' && typeof message === 'number' ? { f, key, value: message } : null;
    }
    const keys = items(value).map(textKey);
    if (f !== 'assign' || !keys.every((key) => typeof key === 'string')) return null;
    if (fields['seek-to-beginning?'] !== true) return listCall(keys);
    client.positions = new Map(keys.map((key) => [key, 0]));
    return 'skip';
  }

  reply(completion: RecordedEvent, { f, value }: Call): { readonly [field: string]: Json } {
    if (f === 'send') return { offset: items(microOperation(completion)[2])[0] ?? null };
    const client = this.#client(completion);
    const { positions } = client;
    if (f === 'list_committed_offsets') {
      const keys = Object.keys(value as object);
      client.positions = new Map(keys.map((key) => [key, positions.has(key) ? (positions.get(key) ?? null) : 0]));
      return { offsets: {} };
    }
    client.hasFailedPoll = false;
    // Some versions of Maelstrom record no messages for an empty final poll.
    const [, msgs = {}] = microOperation(completion);
    for (const [key, pairs] of Object.entries(msgs ?? {}))
      for (const [offset] of items(pairs as Json).map(items))
        if (typeof offset === 'number') positions.set(key, Math.max(positions.get(key) ?? 0, offset + 1));
    return { msgs };
  }

  #client({ process }: RecordedEvent): Client {
    const client = this.#clients.get(process) ?? { positions: new Map(), hasFailedPoll: false };
    this.#clients.set(process, client);
    return client;
  }
}
