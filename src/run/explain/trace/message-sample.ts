/** Selects a bounded number of messages from those in the window of a failure. */
import { findFirstIndex } from '../../../core/binary-search.ts';
import type { ObservedMessage } from '../../../environments/environment.ts';
import { type Body, decodeFrame } from '../../../protocol/wire.ts';
import { type MessageTrace, type TracedMessage, isDisturbed, segmentShape } from '../../../report/message-trace.ts';
import type { RoleChange } from '../../../report/incident.ts';
import { type Focus, findKeyIn } from './focus.ts';
import { formatSegment, toSegment } from './segments.ts';
import { shorten } from './story-event.ts';
import { styleOf } from './story-style.ts';

/** A trace without its story. */
export type CapturedMessages = Pick<MessageTrace, 'window' | 'messages' | 'leftOut' | 'pictures' | 'changes'>;

/** The part of a run to capture. A pass has no incident. */
export type Scope = Pick<Focus, 'window' | 'keys' | 'kind' | 'evidence' | 'faults' | 'disturbances'> &
  Partial<Pick<Focus, 'incident'>>;

const defaultMaxMessages = 3_000;
const maxBodyLength = 600;

interface Candidate {
  readonly message: Omit<TracedMessage, 'id'>;
  /**
   * The message's priority, highest first. 0: a disturbed message that the failure needs. 1: a message about a key of
   * the failure. 2: any other message.
   */
  readonly tier: 0 | 1 | 2;
  /** Identifies similar messages. Periodic messages, such as heartbeats, share a signature. */
  readonly signature: string;
  /** Nanoseconds to the nearest operation, fault or role change that matters. */
  readonly distance: number;
}

/**
 * Collects messages in bounded memory. If there are too many, it first drops the messages that do not concern the
 * failure's keys. Within each tier, it drops frequent messages before rare ones, and prefers to keep messages that are
 * close in time to a relevant event.
 */
export class MessageSample {
  readonly #focus: Scope;
  readonly #maxMessages: number;
  /** The times of the events that matter, sorted. */
  readonly #moments: readonly number[];
  readonly #counts = new Map<string, number>();
  #kept: Candidate[] = [];
  #total = 0;

  constructor(focus: Scope, roles: readonly RoleChange[], maxMessages: number = defaultMaxMessages) {
    this.#focus = focus;
    this.#maxMessages = maxMessages;
    this.#moments = [
      (focus.incident ?? focus).window.from,
      focus.window.to,
      ...focus.evidence.flatMap(({ invokedAt, completedAt }) => [invokedAt, completedAt]),
      ...focus.faults.flatMap(({ begunAt, endedAt }) => [begunAt, endedAt ?? begunAt]),
      ...roles.filter(({ leads }) => leads).map(({ at }) => at),
    ]
      .filter((at) => Number.isFinite(at))
      .toSorted((one, other) => one - other);
  }

  add({ frame, ...observed }: ObservedMessage): void {
    const { window, disturbances, keys } = this.#focus;
    const { sentAt, receivedAt } = observed;
    if (sentAt > window.to || (receivedAt ?? sentAt) < window.from) return;
    const content = unwrap(decodeFrame(frame).body);
    const { type } = content;
    // The harness's own requests, such as inspections, are not part of the protocol.
    if (type.startsWith('harness/')) return;
    const segment = styleOf(this.#focus).hasSegments ? toSegment(content, keys) : null;
    const whole = segment === null ? { body: JSON.stringify(content) } : { body: formatSegment(segment), segment };
    const body = shorten(whole.body, maxBodyLength);
    const isPending = receivedAt !== null && receivedAt > window.to;
    const message = {
      ...observed,
      type,
      ...whole,
      body,
      ...(isPending ? ({ receivedAt: null, fate: observed.fate === 'stalled' ? 'stalled' : 'pending' } as const) : {}),
    };
    const signature = `${type} ${message.fate} ${segment === null ? whole.body.includes('[{') : segmentShape(segment)}`;
    this.#counts.set(signature, (this.#counts.get(signature) ?? 0) + 1);
    const isNeeded = disturbances.some((one) => isDisturbed(message, one));
    const tier = isNeeded ? 0 : findKeyIn(whole, this.#focus) === undefined ? 2 : 1;
    const distance = Math.min(this.#distanceOf(sentAt), this.#distanceOf(receivedAt ?? sentAt));
    this.#total++;
    if (this.#kept.push({ message, tier, signature, distance }) >= 4 * this.#maxMessages) this.#prune();
  }

  result(): CapturedMessages {
    this.#prune();
    const messages = this.#kept
      .map(({ message }) => message)
      .toSorted((one, other) => one.sentAt - other.sentAt || (one.receivedAt ?? 0) - (other.receivedAt ?? 0))
      .map((message, id) => ({ id, ...message }));
    return { window: this.#focus.window, messages, leftOut: this.#total - messages.length };
  }

  #prune(): void {
    if (this.#kept.length <= this.#maxMessages) return;
    const cost = ({ signature, distance }: Candidate): number => (this.#counts.get(signature) ?? 1) * distance ** 2;
    this.#kept = this.#kept
      .map((candidate) => ({ candidate, cost: cost(candidate) }))
      .toSorted((one, other) => one.candidate.tier - other.candidate.tier || one.cost - other.cost)
      .slice(0, this.#maxMessages)
      .map(({ candidate }) => candidate);
  }

  #distanceOf(at: number): number {
    const moments = this.#moments;
    const next = findFirstIndex(moments.length, (index) => (moments[index] as number) >= at);
    return Math.min(at - (moments[next - 1] ?? -Infinity), (moments[next] ?? Infinity) - at);
  }
}

/** Returns the inner message if the body is addressed to a child machine. Omits the encoded copy of a lab's RPC. */
function unwrap(body: Body): Body {
  if (body.type === 'harness/scoped' && 'message' in body) return body.message as Body;
  if (!('harness/payload' in body)) return body;
  const { 'harness/payload': _payload, ...readable } = body;
  return readable;
}
