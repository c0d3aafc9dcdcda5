import { TextDecoder, getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { ignoreErrors } from './errors.ts';

/**
 * Decodes a user's file: UTF-8, or UTF-16 with a byte order mark as PowerShell writes it. The mark is removed.
 * @throws Error for any other bytes. Its message is a clause for the caller, who knows the name of the file.
 */
export function decodeText(bytes: Uint8Array): string {
  const text = ignoreErrors(() => new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', { fatal: true }).decode(bytes));
  if (text === null)
    throw new Error('the encoding is neither UTF-8 nor UTF-16 with a byte order mark; save the file as UTF-8');
  if (text.includes('\0'))
    throw new Error(
      'the text has a zero byte, so its encoding may be UTF-16 without a byte order mark; save the file as UTF-8',
    );
  return text;
}
