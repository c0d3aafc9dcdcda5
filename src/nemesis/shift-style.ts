/**
 * What a run draws for all of its shifts. A bug needs several things at once, which independent draws rarely bring together.
 * So each run has a theme, whose parts belong together, and draws only the details.
 */
import type { Random } from '../core/random.ts';

/** Unless they say otherwise, the fields are shares of the moves. */
export interface ShiftStyle {
  /** Moves that change who is away. */
  readonly sideline: number;
  /** The share of these changes after which nobody is away. */
  readonly reunions: number;
  /** The share of the other changes that take the leader away. */
  readonly leaders: number;
  /** The share of them that take half of an even number of nodes away. */
  readonly halves: number;
  readonly freeze: number;
  readonly restart: number;
  readonly stall: number;
  readonly strike: number;
  /** Moves and takeovers that bring a request of an operator. */
  readonly request: number;
  /** Whether some messages are late all the time. */
  readonly lags: boolean;

  /** Moves after which the next one comes at a takeover. */
  readonly takeovers: number;
  /** The share of these at which it comes before anybody has heard from the new leader. */
  readonly instant: number;
  /** Moves after which the next one comes as soon as a node begins a new term. */
  readonly candidacies: number;
  /** Moves after which clients are silent for a timeout. */
  readonly idles: number;
  /** The shares of the calm moves that begin these gambits (shift-gambits.ts). */
  readonly coups: number;
  readonly schisms: number;
  /** Moves after which the cluster gets no time to recover. */
  readonly haste: number;
  /** The most writes that succeed between two moves. */
  readonly writes: number;
  /** The share of the moves after writes that come while no operation is on its way. */
  readonly calm: number;
  /** The share of the kinds of steps that bring a restart or a move whenever they occur. */
  readonly reflexes: number;

  /** The most operations that are sent together. */
  readonly crowd: number;
  /** The share of new leaders that get a write at once. */
  readonly greets: number;
  /** Moves after which nodes that have just gone away get writes, which they cannot finish. */
  readonly orphans: number;
  /** The share of writes that a read follows. */
  readonly looks: number;
}

/** A run picks one of the values of each field. */
type Choices = { readonly [Field in keyof ShiftStyle]: readonly ShiftStyle[Field][] };

const plain: Choices = {
  sideline: [0.95],
  reunions: [0, 0.1],
  leaders: [0.9],
  halves: [0.15],
  freeze: [0],
  restart: [0],
  stall: [0],
  strike: [0],
  request: [0.15],
  lags: [false, false, true],
  takeovers: [0],
  instant: [0.5],
  candidacies: [0],
  idles: [0],
  coups: [0],
  schisms: [0],
  haste: [0],
  writes: [1, 1, 3],
  calm: [0.1, 0.5, 0.9],
  reflexes: [0],
  crowd: [1, 1, 2],
  greets: [1],
  orphans: [0.1, 0.5, 0.9],
  looks: [0.2],
};

const themes = {
  /** Several candidates in one term, and voters that lose their memory between them. */
  elections: {
    candidacies: [0.4, 0.8],
    takeovers: [0.6],
    instant: [0.7],
    freeze: [0.9],
    restart: [0.3, 0.7],
    stall: [0, 0.3],
    reunions: [0, 0.3],
  },
  /** Short reigns, each of which leaves other entries behind. */
  logs: { takeovers: [0.5, 0.75], instant: [0.4], orphans: [0.9], restart: [0, 0, 0.3], stall: [0, 0.3] },
  /** Leaders that are replaced before they notice it. */
  reads: {
    idles: [0.1],
    coups: [0.3, 0.8],
    freeze: [0.3, 0.8],
    restart: [0, 0.3],
    calm: [0.4],
    leaders: [0.8],
    looks: [0.2, 0.8],
    request: [0.45],
  },
  /** Changes of members that are interrupted, and meet those of the next leader. */
  members: {
    takeovers: [0.4, 0.7],
    instant: [0.6],
    orphans: [0.9],
    request: [0.4, 0.9],
    schisms: [0.3, 0.9, 0.9],
    calm: [0.7],
    restart: [0, 0, 0.3],
  },
  /** Nodes that have missed much, and are disturbed while they catch up. */
  backlog: {
    writes: [6, 14],
    crowd: [2, 4],
    leaders: [0.4, 0.8],
    lags: [true, true, false],
    reflexes: [0, 0.1, 0.3],
    restart: [0, 0.3],
    takeovers: [0, 0.3],
    reunions: [0, 0.3],
    sideline: [0.7, 0.95],
  },
  /** Writes that reach only a minority, and reads that may or may not see them. */
  orphans: {
    writes: [1, 2],
    crowd: [1, 2, 3],
    looks: [0.8, 1],
    orphans: [0.5, 0.9],
    restart: [0, 0.3, 0.7],
    reunions: [0, 0.3],
    lags: [true, false],
    haste: [0.3, 0.9],
    freeze: [0, 0.2],
    calm: [0.2, 0.6],
  },
  /** Many operations at once, and a little of everything. */
  crowds: {
    writes: [2, 5, 14],
    crowd: [2, 4, 8],
    looks: [0.5, 1],
    lags: [true, true, false],
    reflexes: [0, 0.1, 0.3],
    restart: [0.05, 0.3, 0.8],
    sideline: [0.2, 0.7, 0.95],
    reunions: [0, 0.2, 0.6],
    haste: [0, 0.4],
    strike: [0, 0.25],
    stall: [0, 0.2],
    leaders: [0.4, 0.85],
    takeovers: [0, 0.4],
    greets: [0.5, 1],
    request: [0.2, 0.45],
  },
} as const satisfies { readonly [name: string]: Partial<Choices> };

/** `changing`: it has a leader, and operators change its members. */
export type ClusterKind = 'leaderless' | 'led' | 'changing';

const suited: { readonly [Kind in ClusterKind]: readonly (keyof typeof themes)[] } = {
  leaderless: ['crowds', 'crowds', 'orphans'],
  led: ['elections', 'elections', 'logs', 'logs', 'reads', 'reads', 'backlog', 'crowds'],
  changing: ['members', 'members', 'members', 'members', 'members', 'reads', 'backlog', 'crowds'],
};

export function drawShiftStyle(kind: ClusterKind, random: Random): ShiftStyle {
  const choices: Choices = { ...plain, ...themes[random.pick(suited[kind])] };
  const drawn = Object.entries(choices).map(([field, values]) => [field, random.pick<unknown>(values)]);
  return Object.fromEntries(drawn) as ShiftStyle;
}
