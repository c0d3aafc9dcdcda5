/**
 * The clients of the shifts. Operations take most of the processor time of a run, so clients are silent until they are
 * called, and are called where they can show something: at a new leader, at one that was replaced, at a node that is away.
 */
import type { NodeId } from '../core/ids.ts';
import type { Random } from '../core/random.ts';
import type { Served } from './fault-lane.ts';
import type { ScheduleEffects } from './fault-record.ts';
import { others } from './grudge.ts';
import type { Sightings } from './shift-sightings.ts';
import type { ShiftStyle } from './shift-style.ts';

type Calls = Pick<ScheduleEffects, 'summon'>;

export class ShiftClients {
  readonly #sightings: Sightings;
  readonly #away: () => readonly NodeId[];
  readonly #style: ShiftStyle;
  readonly #random: Random;
  /** How many operations must end before the next volley. */
  #open = 0;

  constructor(sightings: Sightings, away: () => readonly NodeId[], style: ShiftStyle, random: Random) {
    this.#sightings = sightings;
    this.#away = away;
    this.#style = style;
    this.#random = random;
  }

  /** A write, and often some more operations at the same time. */
  volley(calls: Calls, first: NodeId = this.#target()): void {
    const random = this.#random;
    this.#open = 1 + random.below(this.#style.crowd);
    calls.summon(first, 'change');
    if (!this.#sightings.hasLeaders && random.chance(this.#style.looks / 2)) this.look(calls);
    for (let more = 1; more < this.#open; more++) calls.summon(this.#target(), random.chance(0.7) ? 'change' : 'look');
  }

  look(calls: Calls, key?: string): void {
    calls.summon(this.#target(), 'look', key);
  }

  /** Operations that reach a new leader before it has heard from anybody. */
  greet(calls: Calls, leader: NodeId): void {
    this.volley(calls, leader);
    if (this.#random.chance(this.#style.looks)) calls.summon(leader, 'look');
  }

  /** To be called from time to time. Without a leader, clients would mostly be sent from node to node. */
  prod(calls: Calls): void {
    const { hasLeaders, leaders } = this.#sightings;
    const mayServe = !hasLeaders || others(leaders, this.#away()).length > 0;
    if (this.#random.chance(mayServe ? 0.8 : 0.03)) this.volley(calls);
  }

  /** Operations for nodes that have just lost their majority. */
  orphans(calls: Calls, nodes: readonly NodeId[]): void {
    const random = this.#random;
    const [first, { hasLeaders }] = [random.pick(nodes), this.#sightings];
    for (let left = 1 + random.below(3); left > 0; left--)
      calls.summon(
        random.chance(0.7) ? first : random.pick(nodes),
        hasLeaders || random.chance(0.7) ? 'change' : 'look',
      );
  }

  /** Reads the key of a write that has succeeded. Returns whether some node was asked that may have missed it. */
  witness(calls: Calls, { key, node }: Served): boolean {
    const random = this.#random;
    const { nodes, hasLeaders, deposed } = this.#sightings;
    const away = this.#away().filter((one) => this.#sightings.answersReads(one));
    const doubtful = hasLeaders ? [...deposed, ...away] : away.filter(() => random.chance(this.#style.looks / 2));
    const asked = new Set(doubtful.filter((one) => one !== node));
    for (const one of asked) calls.summon(one, 'look', key);
    if (random.chance(this.#style.looks))
      calls.summon(hasLeaders && random.chance(0.5) ? this.#target() : random.pick(nodes), 'look', key);
    return asked.size > 0;
  }

  /** Where any node coordinates, a second read may miss what the first one saw. */
  confirm(calls: Calls, { key }: Served): void {
    if (!this.#sightings.hasLeaders && this.#random.chance(this.#style.looks / 2)) this.look(calls, key);
  }

  /** To be called for each write that has ended. Returns whether the volley is over. */
  countEnded(): boolean {
    return --this.#open <= 0;
  }

  #target(): NodeId {
    const random = this.#random;
    const { nodes, leaders } = this.#sightings;
    const working = others(leaders, this.#away());
    if (working.length > 0 && random.chance(0.85)) return random.pick(working);
    if (leaders.length > 0 && random.chance(0.6)) return random.pick(leaders);
    return random.pick(random.chance(0.8) ? others(nodes, this.#away()) : nodes);
  }
}
