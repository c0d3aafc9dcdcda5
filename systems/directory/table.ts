/**
 * The directory's table of slots. After a membership change, it moves the misplaced slots, one batch at a time:
 *
 * 1. Log the move, with a new epoch.
 * 2. Freeze the slots on all their old replicas, which return the data.
 * 3. Install the data on the new replicas. No caller knows the new epoch yet.
 * 4. Switch the table.
 * 5. Release the slots on the nodes that are no longer replicas.
 *
 * Every phase is idempotent, so a restarted directory resumes at 2, or at 5 if it has logged the switch.
 */
import { pluralize } from '../../src/core/format.ts';
import type { NodeId } from '../../src/core/ids.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import type { NodeContext } from '../../src/protocol/protocol.ts';
import { type RequestBody, type ResponseBody, errorBody } from '../../src/protocol/wire.ts';
import type { LoggedState } from '../shared/compacting-log.ts';
import { malformed } from '../shared/requests.ts';
import type { Entry, LogRecord, Move, MoveCommand, MoveReply, SlotCopy, Step } from './messages.ts';
import { placeSlots, slotOf } from './placement.ts';
import type { Settings } from './settings.ts';

const replyTypes = { freeze: 'frozen', install: 'installed', release: 'released' } as const;

export class Table implements LoggedState<LogRecord> {
  /**
   * `movedSlots` counts the slots that get a new first replica through a membership change. A slot counts even if the
   * next change reverts the assignment.
   */
  readonly counters = { membershipChanges: 0, movedSlots: 0 };
  readonly #nodes: readonly NodeId[];
  readonly #settings: Settings;
  #members: readonly NodeId[];
  #entries: Entry[];
  #move: Move | null = null;
  /** The commands of the current phase that have not been confirmed. */
  readonly #pending = new Map<NodeId, MoveCommand>();
  /** The data of the frozen slots. */
  readonly #copies = new Map<number, SlotCopy>();

  constructor({ nodes, members }: NodeContext, settings: Settings, initial: readonly Entry[]) {
    this.#nodes = nodes;
    this.#settings = settings;
    this.#members = members;
    this.#entries = [...initial];
  }

  get members(): readonly NodeId[] {
    return this.#members;
  }

  lookUp(key: string): Entry {
    return this.#entries[slotOf(key)] as Entry;
  }

  /** Handles `add_member` or `remove_member`. The reply does not wait for the slots to move. */
  changeMembers({ type, node: name }: RequestBody, step: Step): ResponseBody {
    if (!this.#nodes.some((node) => node === name)) return malformed(type, 'the name of a node');
    const members = this.#nodes.filter((node) =>
      node === name ? type === 'add_member' : this.#members.includes(node),
    );
    if (members.length === 0) return errorBody(codes.abort, 'The last member cannot be removed');
    if (members.length !== this.#members.length) {
      const before = placeSlots(this.#members, this.#settings);
      const moved = placeSlots(members, this.#settings).filter(([first], slot) => first !== before[slot]?.[0]);
      this.counters.movedSlots += moved.length;
      step.write({ kind: 'members', members });
      step.effects.log?.(`members are now ${members.join(' ')}`);
      this.counters.membershipChanges++;
      if (this.#move === null) this.#startMove(step);
    }
    return { type: `${type}_ok` };
  }

  /** Continues to move slots after a restart. */
  resume(step: Step): void {
    if (this.#move === null) return this.#startMove(step);
    this.#startPhase(this.#move.epoch > this.#latestEpoch() ? 'freeze' : 'release', this.#move, step);
  }

  onReply(from: NodeId, reply: MoveReply, step: Step): void {
    const command = this.#pending.get(from);
    if (command === undefined || reply.epoch !== this.#move?.epoch || reply.type !== replyTypes[command.type]) return;
    this.#pending.delete(from);
    // Every old replica has all acknowledged writes. Always use the first replica's copy, so that a repeated move
    // installs the same data.
    if (reply.type === 'frozen')
      for (const copy of reply.copies)
        if (this.#entries[copy.slot]?.replicas[0] === from) this.#copies.set(copy.slot, copy);
    if (this.#pending.size === 0) this.#endPhase(command.type, this.#move, step);
  }

  transmit(step: Step): void {
    for (const [node, command] of this.#pending) step.send(node, command);
    step.effects.setTimer('move', this.#settings.resend);
  }

  apply(record: LogRecord): void {
    if (record.kind === 'members') this.#members = record.members;
    if (record.kind === 'entries') this.#entries = [...record.entries];
    if (record.kind === 'move') this.#move = record.move;
    if (record.kind === 'switch')
      for (const { slot, to } of record.move.slots) this.#entries[slot] = { epoch: record.move.epoch, replicas: to };
  }

  checkpoint(): readonly LogRecord[] {
    return [
      { kind: 'members', members: this.#members },
      { kind: 'entries', entries: [...this.#entries] },
      { kind: 'move', move: this.#move },
    ];
  }

  size(): number {
    return 3;
  }

  #startMove(step: Step): void {
    const slots = placeSlots(this.#members, this.#settings)
      .map((to, slot) => ({ slot, from: (this.#entries[slot] as Entry).replicas, to }))
      .filter(({ from, to }) => from.join() !== to.join())
      .slice(0, this.#settings.moveBatch);
    if (slots.length === 0) return step.effects.clearTimer('move');
    const move = { epoch: this.#latestEpoch() + 1, slots };
    step.write({ kind: 'move', move });
    step.effects.log?.(`freezing ${pluralize(slots.length, 'slot')} for epoch ${move.epoch}`);
    this.#startPhase('freeze', move, step);
  }

  #startPhase(type: MoveCommand['type'], move: Move, step: Step): void {
    const { epoch } = move;
    this.#pending.clear();
    for (const node of this.#nodes) {
      const slots = selectSlots(type, move, node);
      if (slots.length === 0) continue;
      if (type !== 'install') this.#pending.set(node, { type, epoch, slots });
      else this.#pending.set(node, { type, epoch, copies: slots.map((slot) => this.#copies.get(slot) as SlotCopy) });
    }
    this.transmit(step);
    const skipsReplies = type === 'install' && this.#settings.bugs.has('switch-before-copied');
    if (this.#pending.size === 0 || skipsReplies) this.#endPhase(type, move, step);
  }

  #endPhase(type: MoveCommand['type'], move: Move, step: Step): void {
    switch (type) {
      case 'freeze':
        return this.#startPhase('install', move, step);
      case 'install':
        step.write({ kind: 'switch', move });
        step.effects.log?.(`switched ${pluralize(move.slots.length, 'slot')} to epoch ${move.epoch}`);
        this.#copies.clear();
        return this.#startPhase('release', move, step);
      case 'release':
        step.write({ kind: 'move', move: null });
        return this.#startMove(step);
    }
  }

  #latestEpoch(): number {
    return Math.max(...this.#entries.map(({ epoch }) => epoch));
  }
}

/** Returns the slots that a node must freeze, install or release in a move. */
const selectSlots = (phase: MoveCommand['type'], { slots }: Move, node: NodeId): readonly number[] =>
  slots
    .filter(({ from, to }) => {
      const isOld = from.includes(node);
      const isNew = to.includes(node);
      return { freeze: isOld, install: isNew, release: isOld && !isNew }[phase];
    })
    .map(({ slot }) => slot);
