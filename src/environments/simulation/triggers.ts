/**
 * Recognises cues without knowing the protocol. What is rare is learned by counting during the run (compare Meng et al.,
 * "Greybox Fuzzing of Distributed Systems", CCS 2023).
 */
import type { NodeId } from '../../core/ids.ts';
import { isLeading } from '../../core/inspection.ts';
import { type Json, sameJson } from '../../core/json.ts';
import type { Random } from '../../core/random.ts';
import type { Countdown, Trigger } from '../faults.ts';
import { type NodeStep, type StepWatcher, formOf, nodesIn } from './node-step.ts';

/** A kind of step: a form of input in one role, with the fields that it has changed. */
interface Trait {
  count: number;
  /** Null unless this run answers it nearly every time. A bug may need faults at several steps of the same kind. */
  readonly draw: number | null;
}

interface Changes {
  /** A digit for each field: unchanged, changed, or fallen. */
  readonly code: number;
  readonly hasFallen: boolean;
  readonly hasNewList: boolean;
}

interface Listener {
  readonly favoured: number;
  readonly done: (cue: Trigger) => void;
}

/** A trait that shows in a larger share of the steps is routine. */
const routine = 0.01;

export class TriggerDetector implements StepWatcher {
  readonly #random: Random;
  /** By role, by input, and by form and changes, which avoids building a string for each step. */
  readonly #traits = new Map<string, Map<string, Map<number, Trait>>>();
  #steps = 0;
  #listener: Listener | null = null;
  #countdown: { left: number; readonly changesOf: NodeId | null } | null = null;

  constructor(random: Random) {
    this.#random = random;
  }

  /** See `Faults.watchCues`. */
  watch(favoured: number, done: Listener['done']): void {
    this.#listener = { favoured, done };
  }

  /** Replaces the previous call. */
  count({ steps, changesOf }: Countdown): void {
    this.#countdown = { left: steps, changesOf };
  }

  passed(step: NodeStep): void {
    const listener = this.#listener;
    if (listener === null) return;
    const { node, before, after } = step;
    const changes = changesIn(step);
    const { count, draw } = this.#note(step, changes, listener.favoured);
    const usual = 2 + routine * ++this.#steps;
    if (this.#isCounted(step, changes)) listener.done({ kind: 'counted', nodes: nodesIn(step) });
    if (
      before.role !== after.role ||
      isLeading(before) !== isLeading(after) ||
      (isLeading(after) && changes.hasNewList)
    )
      listener.done({ kind: 'turn', node, before, after });
    if (draw !== null && this.#random.chance(Math.min(0.8, usual / count)))
      listener.done({ kind: 'rarity', nodes: nodesIn(step), draw });
    else if (changes.hasFallen && count < usual) listener.done({ kind: 'setback', nodes: nodesIn(step) });
  }

  #isCounted({ node, input }: NodeStep, { code }: Changes): boolean {
    const countdown = this.#countdown;
    if (countdown === null || input.kind === 'request') return false;
    if (countdown.changesOf !== null && (countdown.changesOf !== node || code === 0)) return false;
    if (--countdown.left > 0) return false;
    this.#countdown = null;
    return true;
  }

  /** Counts the trait of the step. The more it changes, the more likely it is favoured. */
  #note(step: NodeStep, { code, hasFallen }: Changes, favoured: number): Trait {
    const { before, after, name } = step;
    let names = this.#traits.get(before.role);
    if (names === undefined) this.#traits.set(before.role, (names = new Map<string, Map<number, Trait>>()));
    let forms = names.get(name);
    if (forms === undefined) names.set(name, (forms = new Map<number, Trait>()));
    const form = (Math.imul(formOf(step), 65_599) + code) & smallInteger;
    let trait = forms.get(form);
    if (trait === undefined) {
      const isTurn = before.role !== after.role || before.term !== after.term;
      const weight = hasFallen ? 3 : isTurn ? 1.5 : code === 0 ? 0.3 : 0.7;
      trait = { count: 0, draw: this.#random.chance(favoured * weight) ? this.#random.unit() : null };
      forms.set(form, trait);
    }
    trait.count++;
    return trait;
  }
}

const smallInteger = 2 ** 30 - 1;

function changesIn({ before, after }: NodeStep): Changes {
  let [code, hasFallen, hasNewList] = [0, false, false];
  for (const field in after) {
    const change = changeOf(before[field], after[field]);
    code = (3 * code + change) & smallInteger;
    hasFallen ||= change === 2;
    hasNewList ||= change !== 0 && Array.isArray(after[field]);
  }
  return { code, hasFallen, hasNewList };
}

/** 0: as before; 1: changed; 2: fallen. Counters and other records are ignored. */
function changeOf(before: Json | undefined, after: Json | undefined): 0 | 1 | 2 {
  if (before === after) return 0;
  if (typeof before === 'number' && typeof after === 'number') return after > before ? 1 : 2;
  if (Array.isArray(before) && Array.isArray(after))
    return after.length < before.length ? 2 : sameJson(before, after) ? 0 : 1;
  return typeof after === 'object' && after !== null ? 0 : 1;
}
