import { expect, test } from 'vitest';
import { nodeNames } from '../../core/ids.ts';
import { ControlTimeout } from '../stores/control.ts';
import { OwnDataCheck } from './own-data.ts';

type Answer = string | null | Error;

/** Starts a store of one node, which answers with `answers` in turn. Returns what has happened. */
async function start(answers: Answer[], isolates?: boolean): Promise<string> {
  const log: string[] = [];
  const check = new OwnDataCheck({
    async findUserData() {
      const answer = answers.length > 1 ? answers.shift() : answers[0];
      if (answer instanceof Error) throw answer;
      return answer ?? null;
    },
    isolate: isolates === undefined ? undefined : async () => (log.push('isolate'), isolates),
    pausesMs: [],
  });
  try {
    await check.beforeSetUp(nodeNames(1));
    log.push('setup');
    await check.afterSetUp(nodeNames(1));
  } catch (error) {
    log.push(/n1 already has data \(.*?\)/.exec(String(error))?.[0] ?? String(error));
  }
  return log.join(', ');
}

test('a node that isolation cuts off is refused, although another one still serves its data', async () => {
  let isIsolated = false;
  const check = new OwnDataCheck({
    findUserData: async (node) => (isIsolated && node === 'n2' ? Promise.reject(new Error('no route')) : '2 keys'),
    isolate: async () => (isIsolated = true),
    pausesMs: [],
  });
  await expect(check.beforeSetUp(nodeNames(2))).rejects.toThrow('n2 already has data');
});

const noTable = new Error('no such table');

test.each<[string, Answer[], boolean | undefined, string]>([
  ['an empty store may be filled by its setup', [null, '2 keys'], true, 'setup'],
  ['a store with data is refused before its setup', ['2 keys'], undefined, 'n1 already has data (2 keys)'],
  ['data that is still served in isolation is accepted', ['2 keys'], true, 'isolate, setup'],
  [
    'data that isolation cuts off is refused',
    ['2 keys', new Error('x')],
    true,
    'isolate, n1 already has data (2 keys)',
  ],
  ['a failed isolation is no proof', ['2 keys'], false, 'isolate, n1 already has data (2 keys)'],
  [
    'a dump that times out is not followed by the setup',
    [new ControlTimeout('slow'), null],
    undefined,
    'n1 already has data (slow)',
  ],
  ['a dump may need the setup', [noTable, null], undefined, 'setup'],
  [
    'data that shows only after the setup is refused',
    [noTable, '2 keys'],
    undefined,
    'setup, n1 already has data (2 keys)',
  ],
  ['a node that never answers is refused', [noTable], undefined, 'setup, n1 already has data (no such table)'],
])('%s', async (_, answers, isolates, expected) => {
  expect(await start(answers, isolates)).toBe(expected);
});
