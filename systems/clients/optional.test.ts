import { expect, test, vi } from 'vitest';
import { firstAnswer } from './optional.ts';

const isDeclined = (error: unknown): boolean => error === 'declined';
const question = () => vi.fn<() => Promise<string>>();

test('a declined question is not asked again', async () => {
  const first = question().mockRejectedValue('declined');
  const second = question().mockResolvedValue('answer');
  const ask = firstAnswer(isDeclined, first, second);
  expect([await ask(), await ask(), first.mock.calls.length]).toEqual(['answer', 'answer', 1]);
  expect(await firstAnswer(isDeclined, first)()).toBeNull();
});

test('any other error is thrown, and the question is asked again', async () => {
  const busy = question().mockRejectedValueOnce('busy').mockResolvedValue('exact');
  const ask = firstAnswer(isDeclined, busy, question().mockResolvedValue('vague'));
  await expect(ask()).rejects.toBe('busy');
  expect(await ask()).toBe('exact');
});
