import { expect, it } from 'vitest';
import { addSecrets, redact, redactCut } from './secrets.ts';

const secret = 'zq "hörse"/~~~b?ttery';
addSecrets([secret]);

it.each(['base64', 'base64url', 'hex', 'latin1'] as const)(
  'removes a secret from a text in %s, at any offset',
  (encoding) => {
    for (const user of ['a', 'ab', 'abc'])
      expect(redact(Buffer.from(`${user}:${secret}\n`).toString(encoding))).toMatch(/^.{1,8}\[redacted\].{0,5}$/s);
  },
);

it('removes the start of a secret from a truncated text', () => {
  expect(['AUTH zq "hör', 'AUTH z'].map(redactCut)).toEqual(['AUTH [redacted]', 'AUTH z']);
});
