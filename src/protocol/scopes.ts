/**
 * Scopes for child machines, such as a configuration service inside a chain. Each scope has its own messages, timers,
 * requests and log, which are multiplexed onto the node's by scope name. The root machine's data passes through
 * unchanged. All scopes must be opened in `start`.
 */
import { invariant } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import type { DiskWrite } from './node-runtime.ts';
import type { ProtocolTypes, Input } from './protocol.ts';
import type { Body, RequestBody } from './wire.ts';

interface ScopedMessage extends Body {
  readonly type: 'harness/scoped';
  readonly scope: string;
  readonly message: Body;
}

interface ScopedRecord {
  readonly 'harness/scope': string;
  readonly record: object;
}

const scopedRecordPrefix = '{"harness/scope":';

export class Scopes {
  readonly #names = new Set<string>();
  /**
   * The encoded log of each scope; '' is the root machine. `compact` needs it, so it is retained only if there are
   * scopes.
   */
  readonly #logs = new Map<string, string[]>();
  #writes: DiskWrite[] = [];
  #opening = true;

  constructor(records: readonly string[]) {
    for (const text of records) this.#getLog(parseScope(text)).push(text);
  }

  /** Returns the decoded records of the root machine. */
  rootRecords<R>(): R[] {
    return this.#getLog('').map((text) => JSON.parse(text) as R);
  }

  /** Opens a scope and returns its decoded records. Only the child machine knows their type, hence `never`. */
  open(parent: string | null, name: string): never[] {
    invariant(parent === null, () => `scope ${name} was opened inside scope ${parent}`);
    invariant(this.#opening, () => `scope ${name} was opened after start`);
    invariant(!this.#names.has(name), () => `scope ${name} was opened twice`);
    this.#names.add(name);
    return this.#getLog(name).map((text) => (JSON.parse(text) as ScopedRecord).record as never);
  }

  /** Called at the end of `start`. Drops the logs if no scope was opened. */
  close(): void {
    this.#opening = false;
    if (this.#names.size === 0) this.#logs.clear();
  }

  persist(scope: string | null, json: string): void {
    const text = encodeRecord(scope, json);
    this.#writes.push({ kind: 'append', records: [text] });
    if (this.#retainsLogs()) this.#getLog(scope ?? '').push(text);
  }

  compact(scope: string | null, jsons: readonly string[]): void {
    const texts = jsons.map((json) => encodeRecord(scope, json));
    if (!this.#retainsLogs()) {
      this.#writes.push({ kind: 'replace', records: texts });
      return;
    }
    this.#logs.set(scope ?? '', texts);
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

  #retainsLogs(): boolean {
    return this.#opening || this.#names.size > 0;
  }

  #getLog(scope: string): string[] {
    let log = this.#logs.get(scope);
    if (log === undefined) this.#logs.set(scope, (log = []));
    return log;
  }
}

const encodeRecord = (scope: string | null, json: string): string =>
  scope === null ? json : `${scopedRecordPrefix}${JSON.stringify(scope)},"record":${json}}`;

function parseScope(text: string): string {
  return text.startsWith(scopedRecordPrefix) ? (JSON.parse(text) as ScopedRecord)['harness/scope'] : '';
}
