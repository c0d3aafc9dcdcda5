import { expect, test } from 'vitest';
import { type CommandOutput, keepsDump } from '../../core/store-commands.ts';
import { callCommandHook } from './command-calls.ts';

/** Runs one command, and returns what the history would record. The connection redacts the word `hunter2`. */
async function record(run: () => unknown, hooks = {}): Promise<unknown> {
  const store = { dump: async () => ({}), commands: { generator: () => () => null, run: async () => run(), ...hooks } };
  const connection = {
    quote: async (code: () => Promise<unknown>) =>
      JSON.parse(JSON.stringify(await code()).replaceAll('hunter2', '[redacted]')) as unknown,
    checkResult: () => {},
    isRejection: () => true,
  };
  const { result } = await callCommandHook(store as never, connection as never, { type: 'runCommand', value: 'get' });
  return (result as { result: unknown }).result;
}

const circular: { self?: object } = {};
circular.self = circular;

test('a reply is recorded as JSON, without secrets', async () => {
  expect(await record(() => ({ password: 'hunter2' }))).toEqual({
    result: 'accepted',
    reply: '{"password":"[redacted]"}',
  });
});

test('a long reply is cut', async () => {
  expect(await record(() => 'x'.repeat(5000))).toEqual({ result: 'accepted', reply: `"${'x'.repeat(999)}...` });
});

test.each([[undefined], [Buffer.from('a')], [[new Map()]], [1n], [circular]])(
  'a command whose reply is not JSON is accepted without it: %#',
  async (reply) => {
    expect(await record(() => reply)).toBe('accepted');
  },
);

test.each([[false], [true]])('an error is kept whole up to 4,000 characters (internal: %s)', async (isInternal) => {
  const reject = (length: number) =>
    record(() => Promise.reject(new Error('e'.repeat(length))), { isInternalError: () => isInternal });
  expect(await reject(4000)).toMatchObject({ rejected: 'e'.repeat(4000) });
  expect(await reject(9000)).toMatchObject({ rejected: `${'e'.repeat(4000)}...` });
});

test('a neutral command with a reply must still keep the dump', async () => {
  const output = await record(() => 'OK', { isNeutral: () => true });
  expect([output, keepsDump(output as CommandOutput)]).toEqual([{ result: 'neutral', reply: '"OK"' }, true]);
});
