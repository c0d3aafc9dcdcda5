import { describe, expect, it } from 'vitest';
import { type Route, type Transmission, chosenStream } from '../../core/choices.ts';
import { seeded } from '../../core/random.ts';
import { instant, nanoseconds } from '../../core/time.ts';
import { scriptOf } from '../testing/scripts.ts';
import type { Script } from '../plan/script.ts';
import { ScriptedChoices } from './scripted-choices.ts';

const vote: Route = { from: 'n1', to: 'n2', type: 'vote' };
const fromSeed = -1;

/** Choices reach 1000 ns. Normal latency is 10 to 20 ns. */
function play(fields: Partial<Script>) {
  const choices = new ScriptedChoices(scriptOf(fields), {
    concurrency: 3,
    pattern: { kind: 'bursts', pace: nanoseconds(1000) },
  });
  let now = 0;
  choices.useClock(() => instant(now));
  const number = (at: number, name = 'n1'): number => {
    now = at;
    return choices.number(name, () => fromSeed);
  };
  const send = (at: number, route = vote): Transmission => {
    now = at;
    return choices.transmission(route, [10, 20]);
  };
  return { choices, number, send, delays: (...times: number[]) => times.map((at) => send(at).delay) };
}

describe('a number', () => {
  it('is the one that was drawn nearest in time, so an extra or a missing draw shifts no other', () => {
    const { number } = play({ draws: { n1: [100, 1, 200, 2, 300, 3, 400, 4] } });
    expect([90, 100, 140, 160, 400].map((at) => number(at))).toEqual([1, 1, 1, 2, 4]);
  });

  it('follows the recorded order within an instant, and then comes from the seed', () => {
    const { number } = play({ draws: { n1: [100, 1, 100, 2, 200, 3] } });
    expect([100, 100, 100, 101, 101].map((at) => number(at))).toEqual([1, 2, fromSeed, 1, 2]);
  });

  it('comes from the seed if no draw is within reach', () => {
    const { number } = play({ draws: { n1: [2000, 1] } });
    expect([999, 1000, 3000, 3001].map((at) => number(at))).toEqual([fromSeed, 1, 1, fromSeed]);
  });

  it('stays with the thread of a client when its process number changes', () => {
    const { number } = play({ draws: { 'c1 latency': [100, 1, 100, 2] } });
    expect(['c1', 'c7', 'c2'].map((client) => number(100, `${client} latency`))).toEqual([1, 2, fromSeed]);
  });

  it.each(['__proto__', 'constructor', 'toString'])('of the stream %s comes from the seed', (name) => {
    expect(play({}).number(0, name)).toBe(fromSeed);
  });

  it('stays in range however large the draw is', () => {
    const { choices } = play({ draws: { n1: [0, Number.MAX_SAFE_INTEGER] } });
    expect(chosenStream(choices, 'n1', seeded(1)).unit()).toBeLessThan(1);
  });
});

describe('a message', () => {
  it('takes the recorded latency of its route, or else the mean', () => {
    const { send } = play({ draws: { 'n1>n2 vote': [100, 12] } });
    expect([vote, { ...vote, type: 'append' }].map((route) => send(100, route).delay)).toEqual([12, 15]);
  });

  it('leaves the normal range only through a disturbance', () => {
    expect(play({ draws: { 'n1>n2 vote': [100, 1e15, 200, 0] } }).delays(100, 200)).toEqual([20, 10]);
  });

  it('is lost, delayed or duplicated as the script says, in whichever order it lists them', () => {
    const { send } = play({
      draws: { 'n1>n2 vote': [900, 12] },
      disturbances: [
        { kind: 'duplicated', ...vote, at: 900, delay: 70 },
        { kind: 'delayed', ...vote, at: 500, delay: 99 },
        { kind: 'duplicated', ...vote, at: 100, delay: 50, index: 0 },
        { kind: 'lost', ...vote, at: 100 },
      ],
    });
    expect([100, 500, 900].map((at) => send(at))).toEqual([
      { delay: null, duplicates: [50] },
      { delay: 99, duplicates: [] },
      { delay: 12, duplicates: [70] },
    ]);
  });

  it('is told apart by its index from others of the same instant', () => {
    const draws = { 'n1>n2 vote': [100, 11, 100, 12] };
    const { delays } = play({ draws, disturbances: [{ kind: 'lost', ...vote, at: 100, index: 1 }] });
    expect(delays(100, 100, 100)).toEqual([11, null, 12]);
  });
});

describe('a disturbance', () => {
  const disturbances = [{ kind: 'lost', ...vote, at: 500 }] as const;

  it('applies once, also to a message that has drifted', () => {
    expect(play({ disturbances }).delays(510, 520)).toEqual([null, 15]);
    expect(play({ disturbances }).delays(490, 500)).toEqual([null, 15]);
  });

  it('spares a message that is much too early, too late, or nearer to an undisturbed one', () => {
    expect(play({ disturbances }).delays(400, 1600)).toEqual([15, 15]);
    expect(play({ disturbances, draws: { 'n1>n2 vote': [480, 12] } }).delays(485, 495)).toEqual([12, null]);
  });

  it('leaves a message with normal latency once it is removed', () => {
    expect(play({ draws: { 'n1>n2 vote': [480, 12] } }).delays(500)).toEqual([12]);
  });

  it('is the only source of a clock offset', () => {
    const { choices } = play({ disturbances: [{ kind: 'clock-offset', node: 'n2', by: -7 }] });
    expect(['n1', 'n2'].map((node) => choices.clockOffset(node))).toEqual([0, -7]);
  });
});
