/**
 * Records the steps of a protocol while its run is repeated: the state after each step, the changes of the
 * failure's keys, and the step of each message.
 */
import { ignoreErrors } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/ids.ts';
import type { Json } from '../../../core/json.ts';
import type { Now } from '../../../core/time.ts';
import type { Effects, Machine, Protocol, ProtocolTypes } from '../../../protocol/protocol.ts';
import type { Interval } from '../../../report/incident.ts';
import type { TracedMessage, ValueChange } from '../../../report/message-trace.ts';
import { valueId } from '../../facts/value-id.ts';
import { shorten } from './story-event.ts';

export interface RecordedState {
  readonly at: number;
  readonly clockOffset: number;
  readonly json: string;
}

export interface RecordedStates {
  /** The states of each node, oldest first. */
  readonly byNode: ReadonlyMap<NodeId, readonly RecordedState[]>;
  /** Set if `captureState` threw. */
  readonly failure?: { readonly error: unknown } | undefined;
}

/** The characters of state that are kept for one node. Beyond that, its older states are dropped. */
const maxCharacters = 2 ** 22;

const maxChanges = 3_000;
const maxValueLength = 80;

export class StepRecorder implements RecordedStates {
  readonly changes: ValueChange[] = [];
  readonly byNode: Map<NodeId, RecordedState[]> = new Map();
  failure: RecordedStates['failure'];
  readonly #window: Interval;
  readonly #now: () => number;
  readonly #keys: readonly string[];
  /** The last value of each node and key, as JSON. */
  readonly #values = new Map<string, string>();
  /** The last step of each node before the window. Its state is read only when the window starts. */
  readonly #deferred = new Map<NodeId, () => void>();
  /** The times of the steps that sent a message, by sender, type and recipient. Null unless sends are recorded. */
  readonly #sends: Map<string, number[]> | null;

  constructor(window: Interval, keys: readonly string[], now: () => number, recordsSends: boolean) {
    this.#keys = keys;
    this.#window = window;
    this.#now = now;
    this.#sends = recordsSends ? new Map() : null;
  }

  watch(protocol: Protocol<ProtocolTypes>): Protocol<ProtocolTypes> {
    return {
      name: protocol.name,
      start: (now, context, records, given) => {
        const effects = this.#watchEffects(context.self, given);
        const machine = protocol.start(now, context, records, effects);
        this.#afterStep(context.self, machine, now);
        return {
          step: (at, input) => {
            this.#flush();
            machine.step(at, input, effects);
            this.#afterStep(context.self, machine, at);
          },
          inspect: () => machine.inspect(),
          peek: (key) => machine.peek(key),
        };
      },
    };
  }

  /** Adds `stepAt` to a message that a node held back until its disk was synced. */
  withStep(message: TracedMessage): TracedMessage {
    const { from, to, type, sentAt } = message;
    const times = this.#sends?.get(`${from} ${type} ${to}`) ?? this.#sends?.get(`${from} ${type}`);
    const stepAt = times?.findLast((at) => at <= sentAt) ?? sentAt;
    return stepAt === sentAt ? message : { ...message, stepAt };
  }

  #watchEffects<D extends ProtocolTypes>(node: NodeId, effects: Effects<D>): Effects<D> {
    const sends = this.#sends;
    if (sends === null) return effects;
    const note = (id: string): void => {
      if (!sends.has(id)) sends.set(id, []);
      sends.get(id)?.push(this.#now());
    };
    return {
      ...effects,
      send: (to, message) => {
        note(`${node} ${message.type} ${to}`);
        effects.send(to, message);
      },
      reply: (request, response) => {
        note(`${node} ${response.type}`);
        effects.reply(request, response);
      },
      scope: <E extends ProtocolTypes>(name: string) => {
        const child = effects.scope<E>(name);
        return { ...child, effects: this.#watchEffects(node, child.effects) };
      },
    };
  }

  #afterStep(node: NodeId, machine: Machine<ProtocolTypes>, { wall }: Now): void {
    const at = this.#now();
    if (at >= this.#window.from && at <= this.#window.to)
      for (const key of this.#keys)
        this.#addValue({ at, node, key }, ignoreErrors(() => ({ value: machine.peek(key) }))?.value);
    if (machine.captureState === undefined || at > this.#window.to || this.failure !== undefined) return;
    this.#deferred.set(node, () =>
      this.#add(node, { at, clockOffset: wall - at, json: JSON.stringify(machine.captureState?.() ?? null) }),
    );
    this.#flush();
  }

  #addValue(step: Omit<ValueChange, 'value'>, current: Json | undefined): void {
    if (current === undefined || this.changes.length >= maxChanges) return;
    const id = `${step.node} ${step.key}`;
    const value = shorten(valueId(current), maxValueLength);
    if (this.#values.get(id) !== value) this.changes.push({ ...step, value });
    this.#values.set(id, value);
  }

  #flush(): void {
    if (this.#now() < this.#window.from) return;
    try {
      for (const record of this.#deferred.values()) record();
    } catch (error) {
      // An exception would crash the node, and the repeated run would differ from the original.
      this.failure = { error };
    }
    this.#deferred.clear();
  }

  #add(node: NodeId, state: RecordedState): void {
    const states = this.byNode.get(node) ?? [];
    const last = states.at(-1);
    if (last?.json === state.json && last.clockOffset === state.clockOffset) return;
    if (states.push(state) * state.json.length > maxCharacters) states.splice(0, states.length >> 1);
    this.byNode.set(node, states);
  }
}
