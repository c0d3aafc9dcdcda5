import { execa } from 'execa';
import { expect, test } from 'vitest';
import { compiledPath } from '../../os/compiled-path.ts';

/** Evaluates an expression in a new process, whose OpenSSL has real entropy. */
async function evaluate(seed: number, expression: string): Promise<readonly unknown[]> {
  const script = `
    import { getRandomValues, randomBytes, randomFill, randomFillSync, randomInt, randomUUID, webcrypto } from 'node:crypto';
    import { promisify } from 'node:util';
    (await import(process.argv[1])).seedRandomFunctions(${seed});
    console.log(JSON.stringify(${expression}));`;
  const path = compiledPath(new URL('./client-randomness.js', import.meta.url));
  return JSON.parse((await execa(process.execPath, ['--input-type=module', '-e', script, path])).stdout) as unknown[];
}

test('the seed determines the result of every random function', async () => {
  const draws = `[
    Math.random(), randomBytes(8), randomFillSync(Buffer.alloc(8)), randomInt(2 ** 40), randomUUID(),
    getRandomValues(new Uint32Array(2)), webcrypto.getRandomValues(new Uint8Array(8)), webcrypto.randomUUID(),
    await promisify(randomBytes)(8), await promisify(randomFill)(Buffer.alloc(8)), await promisify(randomInt)(2 ** 40),
  ]`;
  const [first, again, other] = await Promise.all([evaluate(1, draws), evaluate(1, draws), evaluate(2, draws)]);
  expect(again).toEqual(first);
  for (const value of other) expect(first).not.toContainEqual(value);
});

test('the functions keep their ranges, formats and errors', async () => {
  const results = `[
    Array.from(randomFillSync(new Uint32Array(5).subarray(1), 1, 2), Boolean),
    [...new Set(Array.from({ length: 99 }, () => randomInt(5, 8)))].sort(),
    randomUUID(),
    await promisify(randomBytes)(-1).catch((error) => error.code),
  ]`;
  expect(await evaluate(1, results)).toEqual([
    [false, true, true, false],
    [5, 6, 7],
    expect.stringMatching(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/),
    'ERR_OUT_OF_RANGE',
  ]);
});
