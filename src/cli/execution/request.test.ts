import { expect, test } from 'vitest';
import type { FlagValues } from '../flag-values.ts';
import { readRequest } from './request.ts';

const read = (flags: FlagValues): unknown => readRequest({ system: 'raft', seed: '1', ...flags }, []);

test('the settings of --fault-pattern say the same as their aliases', () => {
  const aliases = { 'fault-bursts': '0.5', 'quorum-churn': '8', 'churn-profile': 'elections' };
  expect(read({ 'fault-pattern': 'churn,timeout=500ms,changes=8,profile=elections' })).toEqual(
    read({ 'fault-pattern': 'churn', ...aliases }),
  );
});

test.each([
  [{ 'fault-pattern': 'churn,bursts' }, '--fault-pattern takes one name'],
  [{ 'fault-pattern': 'churn,change=3' }, 'Did you mean changes?'],
  [{ 'fault-pattern': 'churn,changes=many' }, '--fault-pattern changes must be a number; got "many".'],
  [{ 'fault-pattern': 'timeout=1', 'fault-bursts': '2' }, 'The timeout of --fault-pattern was given twice.'],
])('rejects %j', (flags, message) => {
  expect(() => read(flags)).toThrow(message);
});
