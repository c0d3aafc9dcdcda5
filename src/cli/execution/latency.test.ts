import { expect, it } from 'vitest';
import { readNetwork } from './latency.ts';

it('adds the latency to the other network settings, and keeps it above 0', () => {
  expect(readNetwork({ latency: '0', network: 'loss=0.1' })).toBe('delay=0.1-0.1,loss=0.1');
});

it('refuses two delays, and a distribution without a mean', () => {
  expect(() => readNetwork({ latency: '5', network: 'loss=0.1,delay=1-2' })).toThrow(
    '--latency and --network delay both set the delay of messages. Keep one.',
  );
  expect(() => readNetwork({ 'latency-dist': 'uniform' })).toThrow('--latency-dist needs the mean latency');
});
