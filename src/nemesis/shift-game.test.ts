import { expect, test } from 'vitest';
import { type NodeId, nodeNames } from '../core/ids.ts';
import type { Inspection } from '../core/inspection.ts';
import { seeded } from '../core/random.ts';
import { type Instant, instant, milliseconds, plus, seconds } from '../core/time.ts';
import { noLimits } from './bounds.ts';
import type { ScheduleEffects } from './fault-record.ts';
import type { Nemesis, ShiftPart } from './nemesis.ts';
import { ShiftFaults } from './shift-faults.ts';
import { ShiftGame } from './shift-game.ts';
import { Sightings } from './shift-sightings.ts';
import { nemesis } from './testing/schedule-run.ts';
import { follower, leader } from './testing/view.ts';

const nodes = nodeNames(3);
const [n1, n2, n3] = nodes as [NodeId, NodeId, NodeId];
const pausing: ShiftPart = (hit) => ({ fault: { kind: 'pause', nodes: hit }, targets: hit.join(' '), nodes: hit });
const able: Nemesis = {
  ...nemesis('able', ['only']),
  shifts: { sideline: pausing, freeze: pausing, restart: pausing },
};
const seeds = Array.from({ length: 1000 }, (_, seed) => seed);
const ignore = (): void => {};

/** A game whose leader is n1. Each action returns what the game has asked for meanwhile, such as `freeze n2`. */
function gameOf(seed: number) {
  let [now, faults, asked] = [instant(0), 0, [] as string[]];
  const effects: ScheduleEffects = {
    begin: ignore,
    end: ignore,
    inspect: ignore,
    watchCues: ignore,
    countSteps: ignore,
    lull: ignore,
    finished: ignore,
    wakeAt: ignore,
    done: ignore,
    summon: (node, purpose) => void asked.push(`${purpose} ${node}`),
    record: (change, { variant, targets }) => void (change === 'begin' && asked.push(`${variant} ${targets}`)),
  };
  const times = { interval: seconds(1), inspectTimeout: seconds(1), answerTimeout: seconds(1000) };
  const shared = {
    ...times,
    nodes,
    assumes: noLimits,
    active: new Map(),
    nextRound: () => 0,
    nextFault: () => ++faults,
  };
  const selections = [{ nemesis: able, variants: able.variants }];
  const plan = { selections, pace: seconds(1), first: now, until: instant(1e12), moves: 100 };
  const [sightings, random] = [new Sightings(nodes), seeded(seed)];
  for (const node of nodes) sightings.see(node, node === n1 ? leader(1) : follower);
  const game = new ShiftGame(now, plan, new ShiftFaults(plan, shared, sightings, random), sightings, random);
  const act = (at: Instant, action: () => void): readonly string[] => {
    [now, asked] = [at, []];
    action();
    return asked;
  };
  const move = (): void => {
    game.move(now, sightings.inspections, effects);
    now = plus(now, milliseconds(1));
    game.expire(now, effects);
  };
  return {
    isDue: () => game.due <= now,
    waitsOneTimeout: () => Math.abs(game.due - now - seconds(1.2)) < seconds(0.2),
    move: () => act(game.due, move),
    write: () => act(now, () => game.served(now, { f: 'write', key: 'k', node: n1, result: 'changed' }, effects)),
    turn: (node: NodeId, after: Inspection) =>
      act(now, () => {
        const before = sightings.inspections.get(node) ?? follower;
        sightings.see(node, after);
        game.cued(now, { kind: 'turn', node, before, after }, effects);
      }),
  };
}

const share = <T>(items: readonly T[], holds: (item: T) => boolean): number =>
  items.filter(holds).length / items.length;

test('a new leader nearly always gets a write at once', () => {
  const games = seeds.map(gameOf);
  for (const game of games) game.move();
  expect(share(games, (game) => game.turn(n2, leader(2))[0] === 'change n2')).toBeGreaterThan(0.85);
});

test('a rematch freezes a candidate, and takes the winner of its term away before that has been heard', () => {
  const rematches = seeds.map(gameOf).filter((game) => {
    game.move();
    game.turn(n1, follower);
    game.turn(n2, { role: 'candidate', term: 2 });
    return game.isDue() && game.move().includes('freeze n2');
  });
  expect(rematches.length).toBeGreaterThan(10);
  const ended = (game: (typeof rematches)[number]): boolean => {
    game.turn(n3, leader(2));
    return game.isDue() && game.move().includes('sideline n3');
  };
  expect(share(rematches, ended)).toBeGreaterThan(0.6);
});

test('the second leader of a term is left alone, unlike the leader of a later one', () => {
  const interrupted = (term: number): number =>
    share(seeds.map(gameOf), (game) => {
      game.move();
      game.turn(n2, leader(term));
      return game.isDue();
    });
  expect(interrupted(1)).toBeLessThan(0.01);
  expect(interrupted(2)).toBeGreaterThan(0.1);
});

test('a coup freezes a follower while no client calls, and then takes the leader away', () => {
  const coups = seeds.map(gameOf).filter((game) => {
    game.move();
    game.write();
    const asked = game.move();
    return asked.join() === 'sideline n2,freeze n2' && game.waitsOneTimeout();
  });
  expect(coups.length).toBeGreaterThan(12);
  expect(share(coups, (game) => game.move().includes('sideline n1'))).toBeGreaterThan(0.9);
});
