import { check } from 'knossos-ts';
import { expect, test } from 'vitest';
import { type WrittenOperation, writtenHistory } from '../../testing/written-history.ts';
import { formatOperation } from '../../wording.ts';
import { shortestChain } from './shortest-chain.ts';

type Call = Omit<WrittenOperation, 'process' | 'key' | 'from' | 'to'> & { readonly from?: number };

const write = (input: number): Call => ({ f: 'write', input });
const read = (output: number): Call => ({ f: 'read', output });
const cas = (from: number, to: number): Call => ({ f: 'cas', input: [from, to], output: true });

/** Checks calls that run one after another, and returns the chain of their counterexample. */
async function chainOf(...calls: readonly Call[]): Promise<string> {
  const { events } = writtenHistory(
    calls.map((call, at) => ({ process: at, key: 'x', from: at, to: at + 0.5, ...call })),
  );
  const { verdict } = await check(events, { model: 'cas-register' });
  if (verdict.valid !== false) throw new Error('Expected a violation');
  const { counterexample } = verdict;
  return shortestChain({ ...counterexample, reasons: counterexample.forced })
    .map((one) => formatOperation(one))
    .join(', ');
}

const prefix = [write(1), cas(1, 2), cas(2, 3)];

test('a stale read starts at the source of its value', async () => {
  expect(await chainOf(...prefix, cas(3, 4), read(3))).toBe('cas 2→3, cas 3→4, read 3');
  expect(await chainOf(...prefix, read(1))).toBe('write 1, cas 1→2, read 1');
});

test('a lost update starts at the value that was replaced twice', async () => {
  expect(await chainOf(...prefix, cas(3, 4), { ...cas(3, 5), from: 3.1 })).toBe('cas 2→3, cas 3→4, cas 3→5');
});

test('an indeterminate cas keeps the source of the value that it expects', async () => {
  expect(await chainOf(...prefix, { ...cas(2, 9), type: 'info' }, read(9))).toBe('cas 1→2, cas 2→3, cas 2→9, read 9');
});
