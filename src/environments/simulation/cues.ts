/**
 * Recognises cues without knowing the protocol. What is rare is learned by counting during the run (compare Meng et al.,
 * "Greybox Fuzzing of Distributed Systems", CCS 2023).
 */
import type { NodeId } from '../../core/ids.ts';
import { isLeading } from '../../core/inspection.ts';
import { type Json, sameJson } from '../../core/json.ts';
import type { Random } from '../../core/random.ts';
import type { Cue } from '../faults.ts';
import { type NodeStep, type StepWatcher, formOf, nodesIn } from './node-step.ts';

/** A form of input, or a change of a field, in one role. */
interface Trait {
  count: number;
  /** Whether this run answers it nearly every time. A bug may need faults at several moments of the same kind. */
  readonly isFavoured: boolean;
}

interface Awaited {
  readonly cue: Cue;
  readonly done: (nodes: readonly NodeId[]) => void;
  /** The last node that has begun to lead since the call, and how often it has changed after that. */
  leader: { readonly node: NodeId; changes: number } | null;
}

/** A trait that shows in a larger share of the steps is routine. */
const routine = 0.02;

export class Cues implements StepWatcher {
  readonly #random: Random;
  /** By role, by input or field, and by form or change, which avoids building a string for each step. */
  readonly #traits = new Map<string, Map<string, Map<string | number, Trait>>>();
  #steps = 0;
  #awaited: Awaited | null = null;

  constructor(random: Random) {
    this.#random = random;
  }

  /** Replaces the previous call. */
  await(cue: Cue, done: Awaited['done']): void {
    this.#awaited = { cue, done, leader: null };
  }

  passed(step: NodeStep): void {
    const awaited = this.#awaited;
    if (awaited === null) return;
    const { before, after } = step;
    this.#steps++;
    let rarity = this.#note(before.role, step.name, formOf(step)) / 3;
    let [hasChanged, setback] = [false, 0];
    for (const field in after) {
      const change = changeOf(before[field], after[field]);
      if (change === null) continue;
      const own = this.#note(after.role, field, change);
      rarity = Math.max(rarity, own);
      hasChanged = true;
      if (change === 'down') setback = Math.max(setback, 2.5 * own);
    }
    const { cue } = awaited;
    const isCue =
      this.#random.chance(setback) ||
      (cue.kind === 'rarity' && this.#random.chance(rarity)) ||
      (cue.kind === 'takeover' && hasChanged && changesInOffice(step, awaited) === cue.changes);
    if (!isCue) return;
    this.#awaited = null;
    awaited.done(nodesIn(step));
  }

  /** Counts a trait, and returns the probability that it is a rarity. */
  #note(role: string, name: string, form: string | number): number {
    let names = this.#traits.get(role);
    if (names === undefined) this.#traits.set(role, (names = new Map<string, Map<string | number, Trait>>()));
    let forms = names.get(name);
    if (forms === undefined) names.set(name, (forms = new Map<string | number, Trait>()));
    let trait = forms.get(form);
    if (trait === undefined) forms.set(form, (trait = { count: 0, isFavoured: this.#random.chance(0.12) }));
    if (++trait.count > 1 + routine * this.#steps) return 0;
    return trait.isFavoured ? 0.7 : 0.3 / trait.count;
  }
}

/** Counts a change of the latest leader, unless a client has caused it. Returns their number; null for other steps. */
function changesInOffice({ node, input, before, after }: NodeStep, awaited: Awaited): number | null {
  if (isLeading(after) && !isLeading(before)) awaited.leader = { node, changes: 0 };
  return node === awaited.leader?.node && input.kind !== 'request' ? awaited.leader.changes++ : null;
}

/** Null if the field is as before. Counters and other records are ignored. */
function changeOf(before: Json | undefined, after: Json | undefined): string | null {
  if (before === after) return null;
  if (typeof before === 'number' && typeof after === 'number') return after > before ? 'up' : 'down';
  if (Array.isArray(before) && Array.isArray(after))
    return changeOf(before.length, after.length) ?? (sameJson(before, after) ? null : 'other');
  if (after === null || typeof after === 'boolean') return String(after);
  return typeof after === 'object' ? null : 'other';
}
