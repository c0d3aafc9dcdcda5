/** Writes the part of a bug report's script that repeats a race. */
import type { RaceFailure } from '../../../../src/core/race.ts';
import { defineNodeJudge, listRaceFields } from '../../node-judge.ts';
import { type Batch, type Words, toWire } from './syntax.ts';

/**
 * The commands that dump the key `@`. All are sent for every key, and those for other types just fail. The reply to
 * PERSIST shows whether the key had a TTL.
 */
const reads = [
  ...['TYPE', 'GET', 'LLEN', 'SMEMBERS', 'SCARD', 'HGETALL', 'HLEN', 'ZCARD', 'XLEN', 'PFCOUNT', 'JSON.GET'].map(
    (name) => `${name} @`,
  ),
  'LRANGE @ 0 -1',
  'ZRANGE @ 0 -1 WITHSCORES',
  'XRANGE @ - +',
  'XINFO GROUPS @',
  'XPENDING @ g0',
  'PERSIST @',
];

/** Returns the shell function `judge_race`. */
export function defineRaceJudge(failure: RaceFailure<Words | Batch>): string {
  const { nodes, race, objects } = failure;
  const fields = {
    node: Number(nodes[0]?.slice(1)),
    setup: [['FLUSHDB'], ...race.setup.flatMap(toWire)],
    ...listRaceFields(failure, toWire),
    reads: objects.flatMap((key) => reads.map((read) => read.split(' ').map((word) => (word === '@' ? key : word)))),
  };
  return defineNodeJudge({ program: 'redis-race.js', fields, runs: 5000 });
}
