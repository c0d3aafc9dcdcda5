/**
 * The storage of a node. It serves a slot only while the slot is active, and only if the request carries the slot's
 * current epoch.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import { type ResponseBody, errorBody } from '../../src/protocol/wire.ts';
import type { LoggedState } from '../shared/compacting-log.ts';
import { readResponse } from '../shared/register.ts';
import type { RegisterRequest } from '../shared/requests.ts';
import type { Entry, Item, LogRecord, MoveCommand, MoveReply, Query, SlotStatus, Step } from './messages.ts';
import { slotOf } from './placement.ts';
import type { Settings } from './settings.ts';

interface Slot {
  readonly epoch: number;
  status: SlotStatus;
  readonly items: Map<string, Item>;
}

export class Replica implements LoggedState<LogRecord> {
  readonly #bugs: Settings['bugs'];
  readonly #slots: Slot[];

  constructor(self: NodeId, { bugs }: Settings, initial: readonly Entry[]) {
    this.#bugs = bugs;
    this.#slots = initial.map(({ epoch, replicas }) => ({
      epoch,
      status: replicas.includes(self) ? 'active' : 'absent',
      items: new Map(),
    }));
  }

  /**
   * Serves a recursive query. If the slot is inactive or has another epoch, the query is ignored, because the directory
   * repeats it after the slot has moved.
   */
  onQuery(from: NodeId, query: Query, step: Step): void {
    const { id, key, epoch } = query;
    const slot = this.#slot(slotOf(key));
    if (!this.#serves(slot, epoch)) return;
    const stored = slot.items.get(key);
    if (query.type === 'fetch') return step.send(from, { type: 'fetched', id, key, value: stored?.value });
    const { value, version } = query;
    if (version > (stored?.version ?? 0) || this.#bugs.has('store-ignores-version'))
      step.write({ kind: 'item', item: { key, value, version } });
    step.send(from, { type: 'stored', id, key });
  }

  /** Serves an iterative query. Writes take effect in order of arrival, which may differ between replicas. */
  onRequest(request: RegisterRequest, epoch: number, step: Step): ResponseBody {
    const { key } = request;
    const slot = this.#slot(slotOf(key));
    if (!this.#serves(slot, epoch))
      return errorBody(codes.temporarilyUnavailable, `The slot of ${key} is moving or has moved`);
    if (request.type !== 'write') return readResponse(key, slot.items.get(key)?.value);
    step.write({ kind: 'item', item: { key, value: request.value, version: 0 } });
    step.effects.log?.(`stored ${key} = ${JSON.stringify(request.value)}`);
    return { type: 'write_ok' };
  }

  /** Executes a phase of a move. Slots that have reached the move's epoch stay unchanged, so duplicates are harmless. */
  onMoveCommand(command: MoveCommand, step: Step): MoveReply {
    const { epoch } = command;
    const isBehind = (slot: number): boolean => this.#slot(slot).epoch < epoch;
    if (command.type === 'freeze') {
      const slots = command.slots.filter((slot) => isBehind(slot) && this.#slot(slot).status === 'active');
      if (this.#bugs.has('freeze-not-persisted')) this.apply({ kind: 'freeze', slots });
      else if (slots.length > 0) step.write({ kind: 'freeze', slots });
      const copies = command.slots.map((slot) => ({ slot, items: [...this.#slot(slot).items.values()] }));
      return { type: 'frozen', epoch, copies };
    }
    if (command.type === 'install') {
      for (const { slot, items } of command.copies)
        if (isBehind(slot)) step.write({ kind: 'slot', slot, epoch, status: 'active', items });
      return { type: 'installed', epoch };
    }
    for (const slot of command.slots)
      if (isBehind(slot)) step.write({ kind: 'slot', slot, epoch, status: 'absent', items: [] });
    return { type: 'released', epoch };
  }

  peek(key: string): Json | undefined {
    const { status, items } = this.#slot(slotOf(key));
    return status === 'absent' ? undefined : (items.get(key)?.value ?? null);
  }

  apply(record: LogRecord): void {
    if (record.kind === 'item') this.#slot(slotOf(record.item.key)).items.set(record.item.key, record.item);
    if (record.kind === 'freeze') for (const slot of record.slots) this.#slot(slot).status = 'frozen';
    if (record.kind === 'slot') {
      const { slot, epoch, status, items } = record;
      this.#slots[slot] = { epoch, status, items: new Map(items.map((item) => [item.key, item])) };
    }
  }

  checkpoint(): readonly LogRecord[] {
    return this.#slots.flatMap(({ epoch, status, items }, slot): LogRecord[] => [
      { kind: 'slot', slot, epoch, status, items: [] },
      ...Array.from(items.values(), (item) => ({ kind: 'item', item }) as const),
    ]);
  }

  size(): number {
    return this.#slots.reduce((sum, { items }) => sum + 1 + items.size, 0);
  }

  #serves(slot: Slot, epoch: number): boolean {
    if (epoch < slot.epoch) return this.#bugs.has('old-epoch-accepted');
    return epoch === slot.epoch && slot.status === 'active';
  }

  #slot(slot: number): Slot {
    return this.#slots[slot] as Slot;
  }
}
