/**
 * Scopes for child machines, such as a configuration service inside a chain. Each scope has its own messages, timers,
 * requests and log. They are tagged with the scope's name and share the node's network, timers and disk. The root
 * machine's data passes through unchanged. All scopes must be opened in `start`.
 */
import { invariant } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import { type Encoded, type Encoder, decode } from './encoding.ts';
import type { DiskWrite } from './node-runtime.ts';
import type { ProtocolTypes, Input } from './protocol.ts';
import type { Body, RequestBody, ScopedMessage } from './wire.ts';

interface ScopedRecord {
  readonly 'harness/scope': string;
  readonly record: object;
}

const scopedRecordPrefix = '{"harness/scope":';

export class Scopes {
  readonly #names = new Set<string>();
  /**
   * The encoded log of each scope, by name; '' is the root machine. Only `compact` needs these copies, and only if
   * there are scopes, so they are dropped otherwise.
   */
  readonly #logs = new Map<string, Encoded[]>();
  readonly #encode: Encoder;
  #writes: DiskWrite[] = [];
  #opening = true;

  constructor(records: readonly Encoded[], encode: Encoder) {
    this.#encode = encode;
    for (const encoded of records) this.#getLog(parseScope(encoded)).push(encoded);
  }

  /** Returns the decoded records of the root machine. */
  rootRecords<R>(): R[] {
    return this.#getLog('').map((encoded) => decode(encoded) as R);
  }

  /**
   * Opens a scope and returns its decoded records. They are typed as `never` because only the child machine knows their
   * type.
   */
  open(parent: string | null, name: string): never[] {
    invariant(parent === null, () => `scope ${name} was opened inside scope ${parent}`);
    invariant(this.#opening, () => `scope ${name} was opened after start`);
    invariant(!this.#names.has(name), () => `scope ${name} was opened twice`);
    this.#names.add(name);
    return this.#getLog(name).map((encoded) => (decode(encoded) as ScopedRecord).record as never);
  }

  /** Must be called at the end of `start`. Drops the in-memory copies of the logs if no scope was opened. */
  close(): void {
    this.#opening = false;
    if (this.#names.size === 0) this.#logs.clear();
  }

  persist(scope: string | null, record: object): void {
    const encoded = this.#encodeRecord(scope, record);
    this.#writes.push({ kind: 'append', records: [encoded] });
    if (this.#retainsLogs()) this.#getLog(scope ?? '').push(encoded);
  }

  compact(scope: string | null, records: readonly object[]): void {
    const log = records.map((record) => this.#encodeRecord(scope, record));
    if (!this.#retainsLogs()) {
      this.#writes.push({ kind: 'replace', records: log });
      return;
    }
    this.#logs.set(scope ?? '', log);
    this.#writes.push({ kind: 'replace', records: [...this.#logs.values()].flat() });
  }

  /** Removes and returns the writes of the current step, in order. */
  takeWrites(): readonly DiskWrite[] {
    const writes = this.#writes;
    if (writes.length > 0) this.#writes = [];
    return writes;
  }

  wrap(scope: string | null, message: Body): Body {
    if (scope === null) return message;
    const wrapped: ScopedMessage = { type: 'harness/scoped', scope, message };
    return wrapped;
  }

  message(from: NodeId, body: Body): Input<ProtocolTypes> {
    if (body.type !== 'harness/scoped') return { kind: 'message', from, message: body };
    const { scope, message } = body as ScopedMessage;
    return { kind: 'scoped', scope, input: { kind: 'message', from, message } };
  }

  request(input: Input<ProtocolTypes> & { readonly body: RequestBody }): Input<ProtocolTypes> {
    const scope = input.body['scope'];
    return typeof scope === 'string' && this.#names.has(scope) ? { kind: 'scoped', scope, input } : input;
  }

  timerName(scope: string | null, timer: string): string {
    return scope === null ? timer : `${scope}\u0000${timer}`;
  }

  timer(name: string): Input<ProtocolTypes> {
    const end = name.indexOf('\u0000');
    if (end < 0) return { kind: 'timer', timer: name };
    return { kind: 'scoped', scope: name.slice(0, end), input: { kind: 'timer', timer: name.slice(end + 1) } };
  }

  #encodeRecord(scope: string | null, record: object): Encoded {
    return this.#encode(scope === null ? record : { 'harness/scope': scope, record });
  }

  #retainsLogs(): boolean {
    return this.#opening || this.#names.size > 0;
  }

  #getLog(scope: string): Encoded[] {
    let log = this.#logs.get(scope);
    if (log === undefined) this.#logs.set(scope, (log = []));
    return log;
  }
}

function parseScope(record: Encoded): string {
  if (typeof record !== 'string') return (record.value as Partial<ScopedRecord> | null)?.['harness/scope'] ?? '';
  if (!record.startsWith(scopedRecordPrefix)) return '';
  return JSON.parse(record.slice(scopedRecordPrefix.length, record.indexOf(',"record":'))) as string;
}
