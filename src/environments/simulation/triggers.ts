/**
 * Detects triggers, the steps after which a fault is likely to expose a bug, without any knowledge of the protocol. The
 * detector learns which steps are rare by counting them during the run (compare Meng et al., "Greybox Fuzzing of
 * Distributed Systems", CCS 2023).
 */
import type { NodeId } from '../../core/ids.ts';
import { increment } from '../../core/increment.ts';
import { isLeading } from '../../core/inspection.ts';
import { type Json, sameJson } from '../../core/json.ts';
import type { Random } from '../../core/random.ts';
import type { Countdown, Trigger } from '../faults.ts';
import { type NodeStep, type StepWatcher, messageShape, involvedNodes } from './node-step.ts';

/** A kind of step, identified by the node's role, the shape of the input and the fields that the step changed. */
interface StepKind {
  count: number;
  /**
   * A random number if this run has selected the kind as a trigger, and otherwise null. Most steps of a selected kind
   * fire a trigger, because some bugs need faults at several steps of the same kind.
   */
  readonly draw: number | null;
}

interface Changes {
  /**
   * Encodes how the step changed the node's inspected fields, with one base-3 digit per field: unchanged, changed or
   * decreased.
   */
  readonly code: number;
  readonly hasDecreased: boolean;
  readonly hasNewList: boolean;
}

interface Listener {
  readonly favoured: number;
  readonly done: (trigger: Trigger) => void;
}

/** A kind of step counts as routine if it makes up more than this fraction of all steps. */
const routine = 0.01;

export class TriggerDetector implements StepWatcher {
  readonly #random: Random;
  /** Keyed by role, then input name, then shape and changes. Nesting avoids building a string for each step. */
  readonly #kinds = new Map<string, Map<string, Map<number, StepKind>>>();
  /**
   * For each node, the input of its last step, and the type of the last message that the node has sent since that step.
   */
  readonly #latest = new Map<NodeId, { readonly input: string; sent: string | null }>();
  /** The number of messages of each type that the nodes have handled. */
  readonly #messages = new Map<string, number>();
  #steps = 0;
  #listener: Listener | null = null;
  #countdown: (Countdown & { left: number }) | null = null;

  constructor(random: Random) {
    this.#random = random;
  }

  /** See `Faults.watchTriggers`. */
  watch(favoured: number, done: Listener['done']): void {
    this.#listener = { favoured, done };
  }

  /** Starts a countdown, replacing the previous one. */
  count(countdown: Countdown): void {
    this.#countdown = { ...countdown, left: countdown.steps };
  }

  onStep(step: NodeStep): void {
    const listener = this.#listener;
    if (listener === null) return;
    const { node, before, after } = step;
    this.#latest.set(node, { input: step.name, sent: null });
    const changes = diffStep(step);
    const { count, draw } = this.#record(step, changes, listener.favoured);
    const usual = 2 + routine * ++this.#steps;
    const isRareMessage = step.input.kind === 'message' && increment(this.#messages, step.name) < usual;
    if (this.#isCounted(step, changes, isRareMessage)) listener.done({ kind: 'counted', nodes: involvedNodes(step) });
    if (
      before.role !== after.role ||
      isLeading(before) !== isLeading(after) ||
      (isLeading(after) && changes.hasNewList)
    )
      listener.done({ kind: 'turn', node, before, after });
    if (draw !== null && this.#random.chance(Math.min(0.8, usual / count)))
      listener.done({ kind: 'rarity', nodes: involvedNodes(step), draw });
    else if (changes.hasDecreased && count < usual) listener.done({ kind: 'setback', nodes: involvedNodes(step) });
  }

  /** Must be called for each message that a crash of its sender could interrupt. */
  onSend(node: NodeId, type: string): void {
    const latest = this.#latest.get(node);
    if (latest === undefined || latest.sent === type) return;
    latest.sent = type;
    this.#listener?.done({ kind: 'broadcast', node, name: `${latest.input} > ${type}` });
  }

  #isCounted({ node, input, name }: NodeStep, { code }: Changes, isRareMessage: boolean): boolean {
    const countdown = this.#countdown;
    if (countdown === null || (countdown.isRare === true && !isRareMessage)) return false;
    if (countdown.from !== undefined && (input.kind !== 'message' || input.from !== countdown.from)) return false;
    if (countdown.name === undefined ? input.kind === 'request' : countdown.name !== name) return false;
    if (countdown.changesOf !== null && (countdown.changesOf !== node || code === 0)) return false;
    if (--countdown.left > 0) return false;
    this.#countdown = null;
    return true;
  }

  /**
   * Increments the count for the step's kind. When a kind is first seen, it may be selected as a trigger. Selection is
   * more likely if the step made more significant changes.
   */
  #record(step: NodeStep, { code, hasDecreased }: Changes, favoured: number): StepKind {
    const { before, after, name } = step;
    let names = this.#kinds.get(before.role);
    if (names === undefined) this.#kinds.set(before.role, (names = new Map<string, Map<number, StepKind>>()));
    let forms = names.get(name);
    if (forms === undefined) names.set(name, (forms = new Map<number, StepKind>()));
    const form = (Math.imul(messageShape(step), 65_599) + code) & smallInteger;
    let stepKind = forms.get(form);
    if (stepKind === undefined) {
      const isTurn = before.role !== after.role || before.term !== after.term;
      const weight = hasDecreased ? 3 : isTurn ? 1.5 : code === 0 ? 0.3 : 0.7;
      stepKind = { count: 0, draw: this.#random.chance(favoured * weight) ? this.#random.unit() : null };
      forms.set(form, stepKind);
    }
    stepKind.count++;
    return stepKind;
  }
}

const smallInteger = 2 ** 30 - 1;

function diffStep({ before, after }: NodeStep): Changes {
  let code = 0;
  let hasDecreased = false;
  let hasNewList = false;
  for (const field in after) {
    const change = diffField(before[field], after[field]);
    code = (3 * code + change) & smallInteger;
    hasDecreased ||= change === 2;
    hasNewList ||= change !== 0 && Array.isArray(after[field]);
  }
  return { code, hasDecreased, hasNewList };
}

/** Returns 0 for unchanged, 1 for changed and 2 for decreased. Objects, such as tables of counters, are ignored. */
function diffField(before: Json | undefined, after: Json | undefined): 0 | 1 | 2 {
  if (before === after) return 0;
  if (typeof before === 'number' && typeof after === 'number') return after > before ? 1 : 2;
  if (Array.isArray(before) && Array.isArray(after))
    return after.length < before.length ? 2 : sameJson(before, after) ? 0 : 1;
  return typeof after === 'object' && after !== null ? 0 : 1;
}
