import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { FrameTooLongError, Lines, decodeLines } from './lines.ts';

describe('lines', () => {
  test('are reassembled however the stream is split', async () => {
    const texts = fc.array(fc.string({ unit: 'grapheme', minLength: 1 }).filter((text) => !/[\r\n]/.test(text)));
    await fc.assert(
      fc.property(texts, fc.array(fc.integer({ min: 1, max: 7 }), { minLength: 1 }), (sent, sizes) => {
        const stream = Buffer.from(sent.map((text) => `${text}\n`).join(''));
        const lines = new Lines();
        const received: string[] = [];
        for (let from = 0, turn = 0; from < stream.length; turn++) {
          const size = sizes[turn % sizes.length] as number;
          const whole = lines.push(stream.subarray(from, from + size));
          if (whole !== null) received.push(...decodeLines(whole));
          from += size;
        }
        expect(received).toEqual(sent);
      }),
    );
  });

  test('are returned only when complete, and empty lines are dropped', () => {
    const lines = new Lines();
    expect(lines.push(Buffer.from('ab'))).toBeNull();
    expect(lines.push(Buffer.from('c\n\nd'))?.toString()).toBe('abc\n\n');
    expect(decodeLines(Buffer.from('abc\n\n'))).toEqual(['abc']);
  });

  test('are rejected beyond the limit, however small the chunks', () => {
    const lines = new Lines(10);
    expect(lines.push(Buffer.from('0123456789\n'))).not.toBeNull();
    for (let byte = 0; byte < 10; byte++) lines.push(Buffer.from('x'));
    expect(() => lines.push(Buffer.from('x'))).toThrow(FrameTooLongError);
  });
});
