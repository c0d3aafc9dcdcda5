import { expect, it } from 'vitest';
import { type FlagValues, noChoices, readOptions } from './flag.ts';
import { testFlags } from './run-flags.ts';

const read = (flags: FlagValues) => readOptions(testFlags(noChoices), flags);

it('reads the name and the settings of --fault-pattern', () => {
  const pattern = { name: 'churn', timeout: 0.5, changes: 8, profile: 'elections' };
  expect(read({ 'fault-pattern': 'churn,timeout=500ms,changes=8,profile=elections' }).faultPattern).toEqual(pattern);
});

it.each([
  [{ 'fault-pattern': 'churn,bursts' }, '--fault-pattern takes one name'],
  [{ 'fault-pattern': 'churn,change=3' }, 'Did you mean changes?'],
  [{ 'fault-pattern': 'churn,changes=many' }, '--fault-pattern changes must be a number; got "many".'],
  [{ 'fault-pattern': 'timeout=1,timeout=2' }, 'The timeout of --fault-pattern was given twice.'],
  [{ 'keep-data': true }, '--keep-data must be failed, always or never; got true.'],
])('rejects %j', (flags, message) => {
  expect(() => read(flags)).toThrow(message);
});
