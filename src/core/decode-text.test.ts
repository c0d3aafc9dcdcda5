import { expect, test } from 'vitest';
import { decodeText } from './decode-text.ts';

const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');

test.each([
  ['UTF-8', Buffer.from('café')],
  ['UTF-8 with a mark', Buffer.from('\uFEFFcafé')],
  ['UTF-16 with a mark', utf16('\uFEFFcafé')],
  ['big-endian UTF-16 with a mark', utf16('\uFEFFcafé').swap16()],
])('%s is decoded', (_, bytes) => {
  expect(decodeText(bytes)).toBe('café');
});

test.each([
  ['a legacy code page', Buffer.from('café', 'latin1')],
  ['half of a surrogate pair', utf16('\uFEFF\uD800x')],
])('%s is refused', (_, bytes) => {
  expect(() => decodeText(bytes)).toThrow(
    'the encoding is neither UTF-8 nor UTF-16 with a byte order mark; save the file as UTF-8',
  );
});

test('UTF-16 without a mark is refused, although it is valid UTF-8', () => {
  expect(() => decodeText(utf16('cafe'))).toThrow(
    'the text has a zero byte, so its encoding may be UTF-16 without a byte order mark; save the file as UTF-8',
  );
});
