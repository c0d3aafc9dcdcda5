import { describe, expect, it } from 'vitest';
import { milliseconds } from '../../../core/time.ts';
import { Timeline } from '../../../environments/simulation/runtime/timeline.ts';
import type { RunControls } from '../../../run/drive/director.ts';
import { type Steps, perform, until } from './pacing.ts';

describe('waiting for a condition', () => {
  it.each([
    [50, [20, 20, 10]],
    [40, [20, 20]],
    [0, []],
  ])('polls every 20 ms, and never beyond the limit: %d ms are spent as %j', (limit, waits) => {
    expect([...until(() => false, milliseconds(limit))]).toEqual(waits.map(milliseconds));
  });

  it('ends as soon as the condition holds', () => {
    let polls = 0;
    expect([...until(() => ++polls > 2, Infinity)]).toEqual([20, 20].map(milliseconds));
  });
});

describe('performing steps', () => {
  /** Returns what happens when, in a main phase that is over at `overAt` milliseconds. */
  function play(overAt: number): readonly string[] {
    const world = new Timeline();
    const events = [] as string[];
    const log = (text: string): void => void events.push(`${world.now() / 1e6} ${text}`);
    function* steps(): Steps {
      log('first step');
      yield milliseconds(30);
      log('second step');
      yield milliseconds(5);
    }
    const controls = { world, isOver: () => world.now() >= milliseconds(overAt), endMain: () => log('end') };
    perform(steps(), controls as unknown as RunControls);
    log('returned');
    while (world.advance());
    return events;
  }

  it('starts a little after the health checks, waits as long as each step says, and then ends the main phase', () => {
    expect(play(Infinity)).toEqual(['0 returned', '7 first step', '37 second step', '42 end']);
  });

  it('stops if the main phase has ended otherwise', () => {
    expect(play(10)).toEqual(['0 returned', '7 first step']);
  });
});
