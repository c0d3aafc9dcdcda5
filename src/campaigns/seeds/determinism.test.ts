import { describe, expect, it } from 'vitest';
import type { SeedResult } from '../seed-result.ts';
import { type Step, describeFirstDifference, firstDifference, runTwice } from './determinism.ts';
import { fakeSeedResult } from '../testing/seed-results.ts';

const step = (at: number, input: string, who = 'n1'): Step => ({ at, who, kind: 'peer', input });
const common = [step(1e6, 'a'), step(2e6, 'b')];

const thread = (result: Partial<SeedResult>, steps: readonly Step[]) => ({
  run: async (seed: number) => fakeSeedResult(seed, result),
  record: async () => steps,
});
const hash = (text: string) => ({ trace: { events: 2, hash: text } });

describe('runTwice', () => {
  it('returns the result of the first run if the traces match', async () => {
    const one = thread(hash('x'), common);
    expect(await runTwice(one, thread(hash('x'), common))(5)).toEqual({ ...(await one.run(5)), compared: true });
  });

  it('keeps a pass if the second run is interrupted, but not if it breaks', async () => {
    const one = thread(hash('x'), common);
    const other = { ...one, run: () => Promise.reject(new Error('stopped')) };
    expect(await runTwice(one, other, undefined, AbortSignal.abort())(5)).toEqual(await one.run(5));
    await expect(runTwice(one, other, undefined, new AbortController().signal)(5)).rejects.toThrow('stopped');
  });

  it('reports a finding with the first step that differs', async () => {
    const found = await runTwice(
      thread(hash('x'), [...common, step(3.5e6, 'now 17')]),
      thread(hash('y'), [...common, step(3.5e6, 'now 18'), step(4e6, 'more')]),
    )(5);
    expect(found).toMatchObject({
      kind: 'finding',
      headline: 'The run is not deterministic: it produced the traces x and y.',
      reasons: [
        [
          'The runs first differ at step 3:',
          '  first run:  3.500000 ms, n1, peer: now 17',
          '  second run: 3.500000 ms, n1, peer: now 18',
          '  previous:   2.000000 ms, n1, peer: b',
        ].join('\n'),
      ],
    });
  });

  it('throws if a run has no trace', async () => {
    await expect(runTwice(thread({ trace: null }, []), thread({ trace: null }, []))(5)).rejects.toThrow(
      'Seed 5 produced no trace to compare.',
    );
  });

  it('keeps a violation as the outcome', async () => {
    const violated = { kind: 'violated' as const, headline: 'Broken.', reasons: ['k1'], ...hash('x') };
    const found = await runTwice(thread(violated, common), thread(hash('y'), [step(1e6, 'c')]))(5);
    expect(found).toMatchObject({ kind: 'violated', headline: 'Broken.' });
    expect(found.reasons[0]).toMatchInlineSnapshot(`"The run is not deterministic: it produced the traces x and y."`);
    expect(found.reasons.at(-1)).toBe('k1');
  });

  it('runs only the selected seeds twice', async () => {
    const check = { runsTwice: ({ seed }: SeedResult) => seed === 1 };
    const run = runTwice(thread(hash('x'), common), thread(hash('x'), common), check);
    expect([(await run(1)).compared, (await run(2)).compared]).toEqual([true, false]);
  });

  describe('for a node program', () => {
    const check = { runsTwice: () => true, describeLimit: () => 'It is a limit.' };
    const passed = thread(hash('x'), common);

    it('leaves a seed that does not repeat undecided, and names the step', async () => {
      expect(await runTwice(passed, thread(hash('y'), [step(1e6, 'c')]), check)(5)).toMatchObject({
        kind: 'unknown',
        reasons: [
          expect.stringMatching(/^The run is not deterministic\. It is a limit\.\nThe runs first differ at step 1:/),
        ],
      });
    });

    it('keeps a violation that only the second run showed', async () => {
      const violated = thread({ kind: 'violated', headline: 'Broken.', ...hash('y') }, common);
      expect(await runTwice(passed, violated, check)(5)).toMatchObject({ kind: 'violated', headline: 'Broken.' });
    });
  });

  it('reports a finding even if the two recorded reruns match', async () => {
    const found = await runTwice(thread(hash('x'), common), thread(hash('y'), common))(5);
    expect(found.kind).toBe('finding');
    expect(found.reasons).toMatchInlineSnapshot(`
      [
        "Two more runs produced identical steps, so the cause is intermittent and outside the simulation.",
      ]
    `);
  });
});

describe('firstDifference', () => {
  it('compares the time, machine, kind and input of each step, and the lengths', () => {
    expect(firstDifference(common, common)).toBeNull();
    expect(firstDifference(common, [step(1e6, 'a'), step(3e6, 'b')])).toBe(1);
    expect(firstDifference(common, [step(1e6, 'a', 'n2'), step(2e6, 'b')])).toBe(0);
    expect(firstDifference(common, [step(1e6, 'a'), { ...step(2e6, 'b'), kind: 'timer' }])).toBe(1);
    expect(firstDifference(common, common.slice(0, 1))).toBe(1);
    expect(firstDifference([], common)).toBe(0);
  });
});

it.each(['input', 'detail'])('quotes the first differing bytes of a long %s', (field) => {
  const [one = [], other = []] = ['\0a', '\u00FFb'].map((end) => [{ ...step(0, end), [field]: '-'.repeat(999) + end }]);
  expect(describeFirstDifference(one, other)?.split('\n').slice(3)).toEqual([
    `Their bytes first differ after "${'-'.repeat(40)}":`,
    '  first run:  \\x00a',
    '  second run: \\xffb',
  ]);
});
