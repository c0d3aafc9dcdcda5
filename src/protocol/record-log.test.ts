import { expect, test } from 'vitest';
import { DamagedLogError, frameRecord, readRecords } from './record-log.ts';

const records = ['{"a":1}', '{"text":"ünïcode \u2028 日本"}', '[]'];
const whole = records.map(frameRecord).join('');

test('framed records are read back', () => {
  expect(readRecords(whole)).toEqual({ records, validLength: whole.length, torn: false });
});

test('a log truncated at any position yields the complete records and reports a torn tail', () => {
  const ends = records.map(
    (_, index) =>
      records
        .slice(0, index + 1)
        .map(frameRecord)
        .join('').length,
  );
  for (let cut = 0; cut < whole.length; cut++) {
    const kept = ends.filter((end) => end <= cut).length;
    const read = readRecords(whole.slice(0, cut));
    expect(read.records).toEqual(records.slice(0, kept));
    expect(read.torn).toBe(cut !== 0 && !ends.includes(cut));
    expect(read.validLength).toBe(kept === 0 ? 0 : ends[kept - 1]);
  }
});

test('a corrupt last record is a torn tail, and a corrupt earlier record is an error', () => {
  const last = `${whole.slice(0, -2)}x\n`;
  expect(readRecords(last)).toMatchObject({ records: records.slice(0, 2), torn: true });
  const earlier = whole.replace('{"a":1}', '{"a":2}');
  expect(() => readRecords(earlier)).toThrow(DamagedLogError);
  expect(() => readRecords(earlier)).toThrow('Record 1 of the log');
});
