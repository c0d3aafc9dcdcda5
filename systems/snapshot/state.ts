/**
 * The durable state of a node, and the marker rules of Chandy and Lamport. Each log record is one event. Applying it
 * also enqueues the resulting payloads, so recovery rebuilds the channels together with the balances.
 */
import { invariant } from '../../src/core/errors.ts';
import type { NodeId } from '../../src/core/ids.ts';
import type { LoggedState } from '../shared/compacting-log.ts';
import { DurableChannel } from '../shared/durable-channel.ts';
import type { Collection, LogRecord, Payload, Recording, Snapshot, Tally, Tokens } from './messages.ts';
import type { Settings } from './settings.ts';

/** A transfer or a recorded balance, for the report's picture. */
export interface CutEvent extends Tokens {
  readonly kind: 'sent' | 'received' | 'recorded';
  /** The other end of the channel, or the initiator of the snapshot. */
  readonly peer: NodeId;
  /** The number of the payload in its channel, or of the snapshot. */
  readonly number: number;
}

export class NodeState implements LoggedState<LogRecord> {
  readonly peers: readonly NodeId[];
  /** The latest recording for each initiator. An initiator starts a snapshot only when its previous one is complete. */
  readonly recordings: Map<NodeId, Recording> = new Map();
  collection: Collection | null = null;
  /** The events of the current step. They are not durable. */
  events: CutEvent[] = [];
  readonly #self: NodeId;
  readonly #settings: Settings;
  readonly #balances = new Map<string, number>();
  readonly #channels: Map<NodeId, DurableChannel<Payload>>;

  constructor(self: NodeId, nodes: readonly NodeId[], settings: Settings) {
    this.#self = self;
    this.#settings = settings;
    this.peers = nodes.filter((node) => node !== self);
    this.#channels = new Map(this.peers.map((peer) => [peer, new DurableChannel()]));
  }

  /** Whether this node has initiated a snapshot and is still waiting for reports. */
  get isCollecting(): boolean {
    return this.collection !== null && this.collection.reports.length <= this.peers.length;
  }

  get owesMarkers(): boolean {
    for (const { owesMarkers } of this.recordings.values()) if (owesMarkers) return true;
    return false;
  }

  balance(key: string): number {
    return this.#balances.get(key) ?? 0;
  }

  channel(peer: NodeId): DurableChannel<Payload> {
    const channel = this.#channels.get(peer);
    invariant(channel !== undefined, () => `${this.#self} has no channel to ${peer}`);
    return channel;
  }

  apply(record: LogRecord): void {
    switch (record.kind) {
      case 'credited':
        return this.#add(record.key, record.amount);
      case 'transferred':
        return this.#transfer(record.to, record);
      case 'initiated':
        return this.#initiate(record.keys);
      case 'markers-sent':
        return this.#sendMarkers();
      case 'delivered':
        return this.#deliver(record.from, record.payload);
      case 'checkpoint':
        for (const [peer, saved] of record.channels) this.#channels.set(peer, new DurableChannel(saved));
        for (const recording of record.recordings) this.recordings.set(recording.snapshot.initiator, recording);
        this.collection = record.collection;
    }
  }

  checkpoint(): readonly LogRecord[] {
    const channels = this.peers.map((peer) => [peer, this.channel(peer).checkpoint()] as const);
    return [
      { kind: 'checkpoint', channels, recordings: [...this.recordings.values()], collection: this.collection },
      ...[...this.#balances].map(([key, amount]): LogRecord => ({ kind: 'credited', key, amount })),
    ];
  }

  size(): number {
    return 1 + this.#balances.size;
  }

  #add(key: string, amount: number): void {
    const balance = this.balance(key) + amount;
    if (balance === 0) this.#balances.delete(key);
    else this.#balances.set(key, balance);
  }

  #transfer(to: NodeId, { key, amount }: Tokens): void {
    this.#add(key, -amount);
    this.channel(to).enqueue({ type: 'transfer', key, amount });
    this.events.push({ kind: 'sent', peer: to, number: this.channel(to).enqueued, key, amount });
  }

  #deliver(from: NodeId, payload: Payload): void {
    this.channel(from).markDelivered();
    if (payload.type === 'transfer') this.#onTransfer(from, payload);
    else if (payload.type === 'report') this.collection?.reports.push(payload.tallies);
    else if (payload.type === 'marker') this.#onMarker(from, payload.snapshot);
    else this.#report(payload.snapshot, this.#tallyBalances(payload.snapshot));
  }

  /** The initiator acts as if it had received a marker from itself. */
  #initiate(keys: readonly string[]): void {
    const snapshot = { initiator: this.#self, number: (this.collection?.snapshot.number ?? 0) + 1, keys };
    this.collection = { snapshot, reports: [] };
    if (this.#settings.markers === 'on') return this.#onMarker(this.#self, snapshot);
    for (const peer of this.peers) this.channel(peer).enqueue({ type: 'query', snapshot });
    this.#report(snapshot, this.#tallyBalances(snapshot));
  }

  /**
   * The marker-receiving rule. On a snapshot's first marker, the node records its balances. On every marker, it stops
   * recording the channel on which the marker arrived.
   */
  #onMarker(from: NodeId, snapshot: Snapshot): void {
    let recording = this.recordings.get(snapshot.initiator);
    if (recording?.snapshot.number !== snapshot.number) {
      recording = { snapshot, tallies: this.#tallyBalances(snapshot), open: this.peers, owesMarkers: true };
      this.recordings.set(snapshot.initiator, recording);
    }
    recording.open = recording.open.filter((peer) => peer !== from);
    if (recording.open.length === 0) this.#report(snapshot, recording.tallies);
  }

  /** The marker-sending rule. No transfer may be sent between recording the balances and this event. */
  #sendMarkers(): void {
    for (const recording of this.recordings.values()) {
      if (!recording.owesMarkers) continue;
      recording.owesMarkers = false;
      for (const peer of this.peers) this.channel(peer).enqueue({ type: 'marker', snapshot: recording.snapshot });
    }
  }

  /**
   * Receives tokens. A snapshot counts them as in transit if they arrive after this node has recorded its balances, but
   * before the marker on their channel.
   */
  #onTransfer(from: NodeId, { key, amount }: Tokens): void {
    this.events.push({ kind: 'received', peer: from, number: this.channel(from).delivered, key, amount });
    this.#add(key, amount);
    if (this.#settings.bugs.has('channels-not-recorded')) return;
    for (const { open, tallies } of this.recordings.values()) {
      const tally = tallies.find((one) => one.key === key);
      if (tally !== undefined && open.includes(from)) tally.inTransit += amount;
    }
  }

  #tallyBalances({ keys, initiator: peer, number }: Snapshot): readonly Tally[] {
    for (const key of keys) this.events.push({ kind: 'recorded', peer, number, key, amount: this.balance(key) });
    return keys.map((key) => ({ key, held: this.balance(key), inTransit: 0 }));
  }

  #report({ initiator }: Snapshot, tallies: readonly Tally[]): void {
    if (initiator === this.#self) this.collection?.reports.push(tallies);
    else this.channel(initiator).enqueue({ type: 'report', tallies });
  }
}
