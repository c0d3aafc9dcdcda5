import { afterEach, expect, test, vi } from 'vitest';
import { sequentialEdn } from '../cli/testing/sequential-edn.ts';
import { MalformedOperation } from '../data-types/malformed.ts';
import { RegisterJudge } from '../engines/chain-zone/judge.ts';
import { readHistory } from '../formats/read-history.ts';
import { checkSync, StreamCheck } from './check.ts';

afterEach(() => void vi.restoreAllMocks());

function checkWithFailingEngine(error: Error) {
  vi.spyOn(RegisterJudge.prototype, 'judge').mockImplementation(function* () {
    yield;
    throw error;
  });
  return checkSync(readHistory(sequentialEdn('write 1; read -> 1')), { model: 'register' });
}

test('a key on which an engine meets a malformed operation goes to the search', () => {
  expect(checkWithFailingEngine(new MalformedOperation()).keys).toMatchObject([{ engine: 'search' }]);
});

test('any other error of an engine reaches the caller', () => {
  expect(() => checkWithFailingEngine(new TypeError('a bug'))).toThrow('a bug');
});

test('a violation is kept if the other keys need too many operation objects', async () => {
  const check = new StreamCheck({ model: 'cas-register' });
  const searched = 'write [2 1]; write [2 1]; cas [2 [1 2]] -> [2 false]; write [2 1]';
  for (const event of readHistory(sequentialEdn(`write [1 1]; read [1 nil] -> [1 9]; ${searched}`))) check.add(event);

  expect((await check.judgeWithin({ model: 'cas-register' }, 1))?.verdict.valid).toBe(false);
});
