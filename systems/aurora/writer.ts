/**
 * The writer instance of one epoch. It recovers the volume, executes operations in its buffer cache, and sends only redo
 * records to storage. It has no disk: it derives all consistency points from the segments' acks.
 */
import type { NodeId } from '../../src/core/ids.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import type { RequestId } from '../../src/protocol/protocol.ts';
import { type ResponseBody, errorBody } from '../../src/protocol/wire.ts';
import { type Command, KeyValueMachine, formatOperation, keysOf } from '../shared/key-value-machine.ts';
import { type Ack, type Lsn, type PageId, type RedoRecord, firstLsn, formatLsn, sessionPage } from './messages.ts';
import type { Node } from './node.ts';
import { PageReader } from './page-reader.ts';

/** The LSN allocation limit (LAL): the writer refuses operations while it is this far above the VDL (2017, 4.2.1). */
const allocationLimit = 1000;

interface PendingCommit {
  readonly request: RequestId;
  readonly command: Command;
  readonly response: ResponseBody;
}

export class Writer {
  readonly epoch: number;
  readonly reader: PageReader;
  phase: 'fencing' | 'truncating' | 'open' = 'fencing';
  /** The volume durable LSN. */
  vdl: Lsn = 0;
  readonly #node: Node;
  /** The ack with the highest SCL from each segment in this epoch. */
  readonly #acks = new Map<NodeId, Ack>();
  /** The records above the VDL. */
  #pending: readonly RedoRecord[] = [];
  /** The commit queue, by commit LSN. */
  readonly #commits = new Map<Lsn, PendingCommit>();
  /** The buffer cache, including changes that are not durable yet. */
  readonly #cache: KeyValueMachine;
  readonly #cachedPages = new Set<PageId>();

  constructor(node: Node, epoch: number) {
    this.#node = node;
    this.epoch = epoch;
    this.reader = new PageReader(node);
    this.#cache = new KeyValueMachine(node.settings.maxSessions);
    this.tick();
  }

  /** Executes a command as one mini-transaction, which changes the key's page and the session page (2017, 4.1). */
  execute(request: RequestId, command: Command): void {
    if (this.phase !== 'open') return this.#node.refuse(request, 'The writer is recovering the volume');
    if (this.#pending.length >= allocationLimit) return this.#node.refuse(request, 'Storage is too far behind');
    const pages = [sessionPage, ...(command.kind === 'operation' ? keysOf(command.operation) : [])];
    const missing = pages.find((page) => !this.#cachedPages.has(page));
    if (missing !== undefined) return this.#loadPage(missing, request, command);

    const last = this.#pending.at(-1)?.lsn ?? this.vdl;
    const response = this.#cache.apply(last + 1, command);
    const changes = this.#cache.itemsTouchedBy(last + 1, command);
    // A command of an expired session changes nothing.
    if (changes.length === 0) return this.#node.effects.reply(request, response);
    this.#commits.set(last + changes.length, { request, command, response });
    this.#append(
      changes.map((change, i) => ({ lsn: last + i + 1, previous: last + i, change, isCpl: i === changes.length - 1 })),
    );
  }

  /** Reads a page as of the VDL from a segment that is known to be complete (2017, 4.2.3), then retries the command. */
  #loadPage(page: PageId, request: RequestId, command: Command): void {
    this.reader.read({
      request,
      page,
      readPoint: this.vdl,
      segments: this.#completeTo(this.vdl),
      onVersion: ({ content }) => {
        // Another command may have loaded and changed the page in the meantime.
        if (!this.#cachedPages.has(page)) this.#cache.merge(content);
        this.#cachedPages.add(page);
        this.execute(request, command);
      },
    });
  }

  #append(records: readonly RedoRecord[]): void {
    this.#pending = [...this.#pending, ...records];
    for (const to of this.#node.nodes) this.#sendRedo(to, records);
  }

  onAck(from: NodeId, ack: Ack): void {
    if (ack.epoch !== this.epoch || ack.scl <= (this.#acks.get(from)?.scl ?? -1)) return;
    this.#acks.set(from, ack);
    if (this.phase === 'fencing') this.#recover(ack.cpl);
    else this.#advanceVdl();
  }

  /**
   * The VCL is the highest LSN that a write quorum is complete to, and the VDL is the highest CPL at or below it (2017,
   * 4.1; 2018, 2.3). Only CPLs of this epoch count: earlier records become durable with the truncation record.
   */
  #advanceVdl(): void {
    const { self, nodes, settings, effects } = this.#node;
    const scls = Array.from(this.#acks.values(), ({ scl }) => scl).toSorted((a, b) => b - a);
    const vcl = scls[settings.writeQuorum - 1] ?? 0;
    const vdl = this.#pending.findLast(({ lsn, isCpl }) => isCpl && lsn <= vcl)?.lsn;
    if (vdl === undefined) return;
    this.vdl = vdl;
    this.#pending = this.#pending.filter(({ lsn }) => lsn > vdl);
    // Once the volume is open, the other nodes learn the VDL with the next record or heartbeat.
    for (const to of this.phase === 'open' ? [self] : nodes) this.#sendRedo(to, []);
    if (this.phase !== 'open') effects.log?.(`opened the volume in epoch ${this.epoch}`);
    this.phase = 'open';
    this.#commit();
  }

  /** Acknowledges the commits that the VDL has reached (2017, 4.2.2). The commit LSN is the client's session token. */
  #commit(): void {
    const { effects } = this.#node;
    for (const [lsn, { request, command, response }] of this.#commits) {
      if (lsn > this.vdl) return;
      this.#commits.delete(lsn);
      effects.log?.(
        `committed LSN ${formatLsn(lsn)}: ${formatCommand(command, response)}; stored on ${this.#completeTo(lsn).toSorted().join(' ')}`,
      );
      effects.report?.({ kind: 'decide', subject: `LSN ${formatLsn(lsn)}`, index: lsn, term: this.epoch });
      effects.reply(request, { ...response, index: lsn });
    }
  }

  /**
   * Truncates the log above `cpl` if a read quorum reports that point (2017, 4.3; 2018, 2.4). Gossip makes the segments
   * agree. Every write quorum includes one of them, so no commit lies above the point, no earlier writer can add one,
   * and any four segments can obtain the records below it. The volume opens when the truncation is durable.
   */
  #recover(cpl: Lsn): void {
    const { nodes, settings, effects } = this.#node;
    const quorum = nodes.filter((id) => this.#acks.get(id)?.cpl === cpl);
    if (quorum.length < settings.readQuorum) return;
    effects.log?.(
      `fenced ${quorum.toSorted().join(' ')}; epoch ${this.epoch} truncates the log above LSN ${formatLsn(cpl)}`,
    );
    effects.report?.({ kind: 'lead', term: this.epoch, subject: `LSN ${formatLsn(cpl)}`, index: cpl });
    this.phase = 'truncating';
    this.#append([{ lsn: firstLsn(this.epoch), previous: cpl, change: null, isCpl: true }]);
  }

  /** Retransmits the fence, or the records above the VDL. Holes below the VDL are left to gossip. */
  tick(): void {
    for (const to of this.#node.nodes) {
      const unacknowledged = this.#pending.filter(({ lsn }) => lsn > (this.#acks.get(to)?.scl ?? 0));
      if (this.phase === 'fencing') this.#node.send(to, { type: 'fence', epoch: this.epoch });
      else this.#sendRedo(to, unacknowledged);
    }
    this.reader.tick();
  }

  /** Fails the pending commits as indeterminate, because the next recovery may keep or annul their records. */
  close(): void {
    const { effects } = this.#node;
    effects.log?.(`stopped writing in epoch ${this.epoch} at VDL ${formatLsn(this.vdl)}`);
    for (const { request } of this.#commits.values())
      effects.reply(request, errorBody(codes.crash, 'The writer has stepped down; the request may still take effect'));
    this.reader.close();
  }

  #sendRedo(to: NodeId, records: readonly RedoRecord[]): void {
    this.#node.send(to, { type: 'redo', epoch: this.epoch, records, vdl: this.vdl });
  }

  #completeTo(lsn: Lsn): NodeId[] {
    return this.#node.nodes.filter((id) => (this.#acks.get(id)?.scl ?? 0) >= lsn);
  }
}

const formatCommand = (command: Command, { type }: ResponseBody): string =>
  `${command.kind === 'operation' ? formatOperation(command.operation) : command.kind}${type === 'error' ? ' (failed)' : ''}`;
