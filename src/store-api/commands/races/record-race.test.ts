import { expect, test } from 'vitest';
import type { RaceCommand, Serial } from '../../../core/race.ts';
import { ruleOnRace } from '../../../core/races/explain.ts';
import { recordRace } from './record-race.ts';

const race = { setup: [], sessions: [['add'], ['add']] };
const toData = (count: number) => ({ counter: { count: String(count) } });
const ok = { value: '"ok"' };

/** Records a race that loses an increment. `delays` are the results of the successive watches for late data. */
async function record(command: Partial<RaceCommand>, delays: (number | undefined)[], serialCount = () => 2) {
  const watches: [after: string, limitMs: number][] = [];
  let last = '';
  const runner = {
    async runAtOnce() {
      last = 'race';
      return [{ replies: [ok, ok], spans: [[0, 2] as const, [1, 3] as const], data: toData(1) }];
    },
    async runSerially(serial: Serial) {
      last = 'serial';
      return { ...serial, replies: [ok, ok], data: toData(serialCount()) };
    },
    watch: async (limitMs: number) => delays[watches.push([last, limitMs]) - 1],
    requireLasting: async () => {},
    disconnect: async () => {},
    isScheduled: false,
  };
  const whole = { race, stage: 'confirm', runs: 20, settlesForMs: 0, dataTimeoutMs: 45_000, ...command } as const;
  const result = await recordRace(runner, whole, 'serializable');
  return { ...ruleOnRace(race, result), ...result, watches };
}

test('wrong data is confirmed only after one full wait, and a wait after a serial run', async () => {
  expect(await record({}, [])).toMatchObject({
    isConfirmed: true,
    watches: [
      ['race', 45_000],
      ['serial', 5_000],
    ],
  });
});

test.each([
  ['the race', [30_000]],
  ['a serial run', [undefined, 300]],
])('nothing is confirmed if the data of %s arrives late', async (_, delays) => {
  expect(await record({}, delays)).toMatchObject({ hits: 0, isDiscarded: false, lateMs: delays.at(-1) });
});

test.each([
  [20, { lateMs: 90 }],
  [0, { isDiscarded: true, watches: [] }],
])('with a settling time of %i ms, serial runs whose data varies give %j', async (settlesForMs, expected) => {
  let count = 2;
  expect(await record({ stage: 'search', settlesForMs }, [90], () => count++)).toMatchObject(expected);
});
