/** The main phase of the kafka workload: every client both sends and consumes. */
import type { Random } from '../../../src/core/random.ts';
import type { Generator, GeneratorContext, GeneratorEvent, GeneratorStep } from '../../../src/generators/generator.ts';
import { KeyRotation, keyNumber } from '../../../src/generators/key-rotation.ts';
import type { Call } from '../../../src/protocol/client.ts';
import { type Consumer, advanceConsumer, listCall, newConsumer, pollCall } from './consumer.ts';

const sendFraction = 0.5;
/** The probability of choosing the first active key. A hot key makes sends and polls overlap even at low rates. */
const hotFraction = 0.5;
/** The probability that a consumer switches to a new set of keys instead of polling. */
const assignFraction = 1 / 8;
const maxAssignedKeys = 3;

export const sendsAndPolls = (keys: number, writesPerKey: number): Generator =>
  new SendsAndPolls(KeyRotation.of(keys, writesPerKey, null), 0, new Map());

/** Maelstrom's keys are the strings "0", "1" and so on. Some programs parse them to choose an owner. */
const logName = (key: string): string => String(keyNumber(key) - 1);

class SendsAndPolls implements Generator {
  readonly #keys: KeyRotation<null>;
  /** The number of sends so far. Messages are unique across keys, so that a message in the wrong log is detected. */
  readonly #sent: number;
  /** The consumers by thread. */
  readonly #consumers: ReadonlyMap<number, Consumer>;

  constructor(keys: KeyRotation<null>, sent: number, consumers: ReadonlyMap<number, Consumer>) {
    this.#keys = keys;
    this.#sent = sent;
    this.#consumers = consumers;
  }

  next({ free, random }: GeneratorContext): GeneratorStep {
    const { index, process } = free.find((one) => this.#consumer(one.index).commit !== null) ?? random.pick(free);
    const consumer = this.#consumer(index);
    if (consumer.commit !== null || !random.chance(sendFraction))
      return { kind: 'call', process, call: consumer.commit ?? this.#consume(consumer, random), rest: this };
    const { key } = this.#keys.draw(random, hotFraction);
    const rest = new SendsAndPolls(this.#keys.use(key, null), this.#sent + 1, this.#consumers);
    return { kind: 'call', process, call: { f: 'send', key: logName(key), value: this.#sent + 1 }, rest };
  }

  update(event: GeneratorEvent): Generator {
    if (event.kind !== 'complete') return this;
    const before = this.#consumer(event.thread);
    const after = advanceConsumer(before, event.call, event.outcome);
    if (after === before) return this;
    return new SendsAndPolls(this.#keys, this.#sent, new Map(this.#consumers).set(event.thread, after));
  }

  #consumer(thread: number): Consumer {
    return this.#consumers.get(thread) ?? newConsumer;
  }

  #consume(consumer: Consumer, random: Random): Call {
    if (consumer.positions.size > 0 && !random.chance(assignFraction)) return pollCall(consumer);
    const length = 1 + random.below(maxAssignedKeys);
    return listCall(Array.from({ length }, () => logName(this.#keys.draw(random, hotFraction).key)));
  }
}
