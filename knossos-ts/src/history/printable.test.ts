import { expect, test } from 'vitest';
import { printable, printableLines, shortened } from './printable.ts';
import { showKey, showValue } from './value.ts';

test('characters that control a terminal or the text direction are shown as codes', () => {
  expect(printable('\u001b[2J\u009b31m\u202egnp\u2028\u0007\n é 木 🙂 \u{e0001}')).toBe(
    String.raw`\u001b[2J\u009b31m\u202egnp\u2028\u0007\u000a é 木 🙂 \udb40\udc01`,
  );
  expect(printableLines('one\r\n\ttwo\u007f')).toBe('one\\u000d\n\ttwo\\u007f');
});

test('a long text keeps both ends and never splits a character', () => {
  const long = `${'a'.repeat(35)}🙂${'b'.repeat(60)}🙂${'c'.repeat(35)}`;
  expect(shortened(long)).toBe(`${'a'.repeat(35)}…62 more…${'c'.repeat(35)}`);
  expect(shortened('x'.repeat(92))).toBe('x'.repeat(92));
});

test('keys and values are shortened and contain no line breaks', () => {
  expect(showKey('x\nlinearizable: true')).toBe(String.raw`"x\nlinearizable: true"`);
  expect(showValue('\u009b2J')).toBe(String.raw`"\u009b2J"`);
  expect(showValue(10n ** 500n).length).toBeLessThan(100);
  expect(showValue(Array.from({ length: 1_000 }, (_, position) => position))).toBe(
    '[0, 1, 2, 3, 4, 5, 6, 7, 8, 9, …980 more…, 990, 991, 992, 993, 994, 995, 996, 997, 998, 999]',
  );
});
