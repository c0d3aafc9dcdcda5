import { expect, it } from 'vitest';
import { nodeId } from '../../src/core/ids.ts';
import { milliseconds } from '../../src/core/time.ts';
import { FailureDetector } from './failure-detector.ts';

const n1 = nodeId('n1');
const n2 = nodeId('n2');
const n3 = nodeId('n3');

/** Starts the detector of n1's second incarnation, with a timeout of three intervals. */
function start() {
  const log: string[] = [];
  const presumed: string[] = [];
  const effects = {
    send: (to: string, message: object) => void log.push(`${to} ${JSON.stringify(message)}`),
    setTimer: (timer: string, after: number) => void log.push(`${timer} in ${after / 1e6} ms`),
    presumeDead: (node: string, life: number) => void presumed.push(`${node} ${life}`),
  };
  const times = { interval: milliseconds(100), timeout: milliseconds(300) };
  const detector = new FailureDetector({ self: n1, life: 2, nodes: [n1, n2, n3] }, times, effects);
  const tick = (count: number) => Array.from({ length: count }, () => detector.tick(effects)).flat();
  return { detector, log, presumed, tick };
}

it('sends its incarnation to every other node', () => {
  expect(start().log).toEqual([
    'n2 {"type":"heartbeat","life":2}',
    'n3 {"type":"heartbeat","life":2}',
    'heartbeat in 100 ms',
  ]);
});

it('presumes a peer dead once, after a full timeout of silence, until it is heard again', () => {
  const { detector, presumed, tick } = start();
  expect([detector.heard(n2, 1), ...tick(3), detector.heard(n2, 1), ...tick(3)]).toEqual(['new', 'unchanged']);
  expect(tick(1)).toEqual([{ node: n2, life: 1 }]);
  expect([...tick(9), detector.isDead(n2, 1), detector.isAlive(n2)]).toEqual([true, false]);
  expect([detector.heard(n2, 1), detector.isAlive(n2)]).toEqual(['withdrawn', true]);
  tick(4);
  expect(presumed).toEqual(['n2 1', 'n2 1']);
});

it('suspects neither itself nor a node without a known incarnation', () => {
  const { detector, tick } = start();
  detector.heard(n1, 2);
  expect(tick(9)).toEqual([]);
  expect([detector.isAlive(n1), detector.isDead(n1, 1)]).toEqual([true, true]);
  expect([detector.lifeOf(n3), detector.isAlive(n3), detector.isDead(n3, 1)]).toEqual([null, false, false]);
  detector.watch(n3, 4);
  tick(2);
  // Hearsay about a known incarnation is no heartbeat.
  detector.watch(n3, 4);
  expect(tick(2)).toEqual([{ node: n3, life: 4 }]);
});

it('infers the end of an incarnation from its successor, without a suspicion', () => {
  const { detector, presumed } = start();
  expect([1, 2, 1].map((life) => detector.heard(n2, life))).toEqual(['new', 'new', 'stale']);
  expect([detector.isDead(n2, 1), detector.isDead(n2, 2), presumed]).toEqual([true, false, []]);
});
