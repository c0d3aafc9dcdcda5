import { describe, expect, test } from 'vitest';
import { command, dump, judge, rejected, stop, timedOut } from '../testing/command-histories.ts';

describe("a user's file", () => {
  const summary = { f: 'describeCommands', input: { commands: 3, skipped: ['\\d (a.sql:9)'] }, output: {} };
  const line = (number: number, step: object = command()) => ({
    ...step,
    input: { fileLine: `a.sql:${number}`, command: 'push' },
  });
  const judgeFile = (...steps: object[]) =>
    judge([summary, dump('[]'), ...steps, dump('[1]'), stop(), dump('[1]')], { isScript: false });

  test('passes with few commands, and lists those that were rejected the first time or not sent', () => {
    const { valid, figures } = judgeFile(line(1), line(2, rejected(false)), line(1, rejected(false)), line(3));
    expect([valid, figures?.lines.slice(2)]).toEqual([
      true,
      [
        'The store rejected 1 of the 3 commands in the file.',
        expect.stringMatching(/^Rejected at a.sql:2 .*: no$/),
        'Not sent: \\d (a.sql:9).',
      ],
    ]);
  });

  test('names an object that was dropped before any fault', () => {
    const dropped = [
      { object: 'table t', createdAt: 'a.sql:1', droppedAt: 'a.sql:2' },
      { object: 'table u', createdAt: 'a.sql:1', droppedAt: 'a.sql:3' },
    ];
    const described = { ...summary, input: { commands: 3, skipped: [], dropped } };
    const steps: object[] = [described, dump('[]'), line(1), line(2), dump('[1]'), stop(), dump('[1]'), line(3)];
    expect(judge(steps, { isScript: false }).figures?.lines.at(-1)).toBe(
      'Dropped before any fault could test them: table t (a.sql:1).',
    );
  });

  test('names a setting that an earlier file has changed if a later file has a rejection', () => {
    const resets = [{ setting: 'search_path', file: 'a.sql', fileLine: 'a.sql:2' }];
    const judgeRejection = (fileLine: string) =>
      judge(
        [
          { ...summary, input: { commands: 3, skipped: [], resets } },
          dump('[]'),
          line(1),
          line(2),
          { ...rejected(false), input: { fileLine, command: 'push' } },
          dump('[1]'),
        ] as object[],
        { isScript: false },
      ).figures?.lines.at(-1);
    expect(judgeRejection('b.sql:1')).toBe(
      'The search_path of a.sql was reset at the end of that file. If b.sql:1 needs it, set it in that file too.',
    );
    expect(judgeRejection('a.sql:3')).toMatch(/^Rejected at/);
  });

  test('that has too many keys is to be shortened', () => {
    const tooLarge = dump('[]', { mistake: 'dump is too large', isTooLarge: true });
    expect(() => judgeFile(line(1), tooLarge)).toThrow("The store's dump is too large. Shorten the file.");
  });

  test.each([
    [
      'rejected 2 of the 3 commands in the file, first at a.sql:1',
      [line(1, rejected(false)), line(2, rejected(false)), line(3)],
    ],
    ['only 2 of the 3 commands in the file ran', [line(1), line(2)]],
    ['the one at a.sql:2 had no reply', [line(1), line(2, { ...timedOut, seconds: 15 })]],
  ])('is inconclusive with "%s"', (text, steps) => {
    expect(judgeFile(...steps)).toMatchObject({ valid: 'unknown', summary: expect.stringContaining(text) });
  });
});
