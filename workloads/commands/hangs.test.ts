import { describe, expect, test } from 'vitest';
import { command, dump, judge, second, start, stop, timedOut } from '../testing/command-histories.ts';

describe('a missing reply to a command that may be slow', () => {
  const unanswered = [...start, { ...timedOut, seconds: 15 }];

  test('is listed by the pass if the node gives a dump afterwards', () => {
    const { valid, figures } = judge([...unanswered, dump('[1]')], {}, { mayBeSlow: true });
    expect(valid).toBe(true);
    expect(figures?.lines).toContainEqual(expect.stringMatching(/push.* had no reply within 15/));
  });

  test('is named as a possible hang if the node gives no dump either', () => {
    const silent = { end: 'deadline', nodes: ['n2'], absent: [{ node: 'n1', error: 'no reply', isRefused: false }] };
    expect(judge([...unanswered, dump('[1]', silent)], {}, { mayBeSlow: true })).toMatchObject({
      valid: 'unknown',
      summary: expect.stringMatching(/^n1 may hang: for 101 s, .*push/),
    });
  });
});

describe('a command whose time grows with the data', () => {
  const hooks = { isSmallDump: () => true, mayBeSlow: (one: unknown) => one === 'sleep' };
  const quick = (input = 'push a 1') => command('accepted', { input, seconds: 0.01 });
  const small = dump('[1]', { isSmall: true });
  const silent = command(null, { type: 'info', seconds: 15 });
  const hang = [dump('[]'), quick(), small, silent];

  test('is a hang if a script on little data gets no reply to it', () => {
    expect(judge(hang, {}, hooks)).toMatchObject({ valid: false, summary: 'hang (push)' });
  });

  test.each([
    ['the dump is large', [dump('[]'), quick(), dump('[1]'), silent], {}],
    ['a command has followed the dump', [dump('[]'), small, quick(), silent], {}],
    ['the run had a fault', [dump('[]'), quick(), stop(), small, silent], {}],
    ['the other commands took more than a hundredth of the wait', [dump('[]'), command(), small, silent], {}],
    ['an earlier command may make it slow', [dump('[]'), quick('sleep'), small, silent], {}],
    ['the run is no script', hang, { isScript: false }],
    ['the wait was short', hang.with(3, { ...silent, seconds: 5 } as never), { timeout: 5 * second }],
  ])('is only a possible hang if %s', (_, steps, context) => {
    const { valid, tally } = judge(steps, context, hooks);
    expect([valid === false, tally?.unanswered?.growsWithData]).toEqual([false, true]);
  });

  test('is no possible hang if it may take any time', () => {
    const { valid, tally } = judge(hang.with(3, { ...silent, input: 'sleep' }), {}, hooks);
    expect([valid === false, tally?.unanswered]).toEqual([false, undefined]);
  });

  test('breaks rule 5 if the user has set mayBeSlow to false', () => {
    const { summary } = judge([...start, silent], { isScript: false }, { ...hooks, mayBeSlow: false });
    expect(summary).toBe('unanswered command (push)');
  });
});
