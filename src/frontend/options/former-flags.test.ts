import { expect, it } from 'vitest';
import { type FlagValues, noChoices, readOptions } from './flag.ts';
import { withFormerFlags } from './former-flags.ts';
import { testFlags } from './run-flags.ts';

const read = (flags: FlagValues) => withFormerFlags(readOptions(testFlags(noChoices), flags));

it('adds the latency to the other network settings, and keeps it above 0', () => {
  expect(read({ latency: '0', network: 'loss=0.1' }).network).toEqual({ delay: '0.1-0.1', loss: '0.1' });
});

it('the settings of --fault-pattern say the same as their aliases', () => {
  const pattern = { name: 'churn', timeout: 0.5, changes: 8, profile: 'elections' };
  const aliases = { 'fault-bursts': '0.5', 'quorum-churn': '8', 'churn-profile': 'elections' };
  expect(read({ 'fault-pattern': 'churn,timeout=500ms,changes=8,profile=elections' }).faultPattern).toEqual(pattern);
  expect(read({ 'fault-pattern': 'churn', ...aliases }).faultPattern).toEqual(pattern);
});

it.each([
  [
    { latency: '5', network: 'loss=0.1,delay=1-2' },
    '--latency and --network delay both set the delay of messages. Keep one.',
  ],
  [{ 'latency-dist': 'uniform' }, '--latency-dist needs the mean latency'],
  [{ 'fault-pattern': 'churn,bursts' }, '--fault-pattern takes one name'],
  [{ 'fault-pattern': 'churn,change=3' }, 'Did you mean changes?'],
  [{ 'fault-pattern': 'churn,changes=many' }, '--fault-pattern changes must be a number; got "many".'],
  [{ 'fault-pattern': 'timeout=1', 'fault-bursts': '2' }, 'The timeout of --fault-pattern was given twice.'],
  [{ 'keep-data': true }, '--keep-data must be failed, always or never; got true.'],
])('rejects %j', (flags, message) => {
  expect(() => read(flags)).toThrow(message);
});
