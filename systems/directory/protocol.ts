/**
 * A sharded store with a central directory. Every node stores some of the slots, and the first node is also the
 * directory. This file routes inputs to the roles. Read `placement.ts`, `coordinator.ts`, `replica.ts` and `table.ts`,
 * in that order.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Inspection } from '../../src/core/inspection.ts';
import type { Json } from '../../src/core/json.ts';
import type { Now } from '../../src/core/time.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import type { Effects, Input, Machine, NodeContext, Protocol, RequestId } from '../../src/protocol/protocol.ts';
import { type RequestBody, type ResponseBody, errorBody } from '../../src/protocol/wire.ts';
import { CompactingLog, type LoggedState } from '../shared/compacting-log.ts';
import { checkSupported, isError, malformed, parseRegisterRequest } from '../shared/requests.ts';
import { Coordinator } from './coordinator.ts';
import type { DirectoryTypes, LogRecord, Step } from './messages.ts';
import { directoryOf, placeSlots } from './placement.ts';
import { Replica } from './replica.ts';
import { type Settings, parseSettings } from './settings.ts';
import { Table } from './table.ts';

export const operations: readonly string[] = ['read', 'write'];

const requestTypes = [...operations, 'lookup', 'add_member', 'remove_member'];

export const directoryProtocol: Protocol<DirectoryTypes> = {
  name: 'directory',
  start: (now, context, records, effects) => new DirectoryNode(now, context, records, effects),
};

class DirectoryNode implements Machine<DirectoryTypes> {
  readonly #context: NodeContext;
  readonly #settings: Settings;
  readonly #replica: Replica;
  /** The table and the coordinator exist only on the directory. */
  readonly #table: Table | null;
  readonly #coordinator: Coordinator | null;
  readonly #log: CompactingLog<LogRecord>;

  constructor(now: Now, context: NodeContext, records: Iterable<LogRecord>, effects: Effects<DirectoryTypes>) {
    const { self, nodes, members, options } = context;
    const settings = parseSettings(options);
    const initial = placeSlots(members, settings).map((replicas) => ({ epoch: 0, replicas }));
    this.#context = context;
    this.#settings = settings;
    this.#replica = new Replica(self, settings, initial);
    this.#table = self === directoryOf(nodes) ? new Table(context, settings, initial) : null;
    this.#coordinator = this.#table && new Coordinator(context, settings, this.#table);
    const roles = [this.#replica, this.#table, this.#coordinator].filter((role) => role !== null);
    this.#log = new CompactingLog(combineStates(roles), settings.compactEvery, records);
    this.#run(now, effects, (step) => {
      this.#table?.resume(step);
      this.#coordinator?.resume(step);
    });
  }

  step(now: Now, input: Input<DirectoryTypes>, effects: Effects<DirectoryTypes>): void {
    this.#run(now, effects, (step) => {
      if (input.kind === 'message') return this.#deliver(input.from, input.message, step);
      if (input.kind === 'request') return this.#onRequest(input.id, input.body, step);
      if (input.kind !== 'timer') return;
      if (input.timer === 'move') this.#table?.transmit(step);
      else this.#coordinator?.onTimer(input.timer, step);
    });
  }

  inspect(): Inspection {
    if (this.#table === null) return { role: 'replica', leads: false };
    return { role: 'directory', leads: true, members: this.#table.members, counters: { ...this.#table.counters } };
  }

  peek(key: string): Json | undefined {
    return this.#replica.peek(key);
  }

  /** Runs an action, and then delivers the messages that this node has sent to itself. */
  #run(now: Now, effects: Effects<DirectoryTypes>, action: (step: Step) => void): void {
    const { self } = this.#context;
    const local: DirectoryTypes['message'][] = [];
    const step: Step = {
      now,
      effects,
      send: (to, message) => (to === self ? void local.push(message) : effects.send(to, message)),
      write: (record) => void this.#log.write(record, effects),
    };
    action(step);
    for (const message of local) this.#deliver(self, message, step);
  }

  #onRequest(id: RequestId, body: RequestBody, step: Step): void {
    const reply = (response: ResponseBody): void => step.effects.reply(id, response);
    const { type, epoch } = body;
    if (!operations.includes(type))
      return reply(checkSupported('directory', body, requestTypes) ?? this.#onTableRequest(body, step));
    const request = parseRegisterRequest(body);
    if (isError(request)) return reply(request);
    if (this.#settings.query === 'iterative')
      reply(typeof epoch === 'number' ? this.#replica.onRequest(request, epoch, step) : malformed(type, 'an epoch'));
    else if (this.#coordinator === null) reply(this.#redirect());
    else this.#coordinator.onRequest(id, request, step);
  }

  #onTableRequest(body: RequestBody, step: Step): ResponseBody {
    const { type, key } = body;
    if (this.#table === null) return this.#redirect();
    if (type !== 'lookup') return this.#table.changeMembers(body, step);
    return typeof key === 'string'
      ? { type: 'lookup_ok', ...this.#table.lookUp(key) }
      : malformed(type, 'a string key');
  }

  #redirect(): ResponseBody {
    const leader = directoryOf(this.#context.nodes);
    return errorBody(codes.temporarilyUnavailable, `The directory is ${leader}`, { leader });
  }

  #deliver(from: NodeId, message: DirectoryTypes['message'], step: Step): void {
    switch (message.type) {
      case 'fetch':
      case 'store':
        return this.#replica.onQuery(from, message, step);
      case 'fetched':
      case 'stored':
        return this.#coordinator?.onReply(from, message, step);
      case 'freeze':
      case 'install':
      case 'release':
        return step.send(from, this.#replica.onMoveCommand(message, step));
      case 'frozen':
      case 'installed':
      case 'released':
        return this.#table?.onReply(from, message, step);
    }
  }
}

/**
 * Combines the logged states of a node's roles. They share one log, so that a crash cannot lose one role's record but
 * keep another role's record that resulted from it through a local message.
 */
const combineStates = (roles: readonly LoggedState<LogRecord>[]): LoggedState<LogRecord> => ({
  apply: (record) => {
    for (const role of roles) role.apply(record);
  },
  checkpoint: () => roles.flatMap((role) => role.checkpoint()),
  size: () => roles.reduce((sum, role) => sum + role.size(), 0),
});
