import { describe, expect, it } from 'vitest';
import type { Progress } from '../run/drive/progress.ts';
import { progressLine, progressView, shrinkProgressView } from './progress.ts';

const progress: Progress = {
  phase: 'main',
  counts: { ok: 90, fail: 2, info: 1 },
  active: ['partition n3 | n1 n2'],
  left: 11.2,
};

/** Creates a view with a fake stream and a fake clock. */
async function makeView(isTTY: boolean) {
  const written: string[] = [];
  const clock = { now: 0 };
  const stream = { isTTY, columns: 80, rows: 24, write: (text: string) => written.push(text) };
  return { view: await progressView(stream as never, () => clock.now, 5_000), written, clock };
}

describe('progress', () => {
  it('prints a plain line every five seconds if the stream is not a terminal', async () => {
    const { view, written, clock } = await makeView(false);
    for (clock.now = 0; clock.now <= 11_000; clock.now += 100) view.show(progress);
    view.end();
    const line = '93 operations (90 ok, 2 fail, 1 info) · partition n3 | n1 n2 · 12 s left\n';
    expect(written).toEqual([line, line]);
  });

  it('names the current phase outside the main phase', async () => {
    const { view, written, clock } = await makeView(false);
    view.show(progress);
    clock.now = 6_000;
    view.show({ ...progress, phase: 'quiesce', active: [] });
    expect(written).toMatchInlineSnapshot(`
      [
        "93 operations (90 ok, 2 fail, 1 info) · no fault · waiting for the cluster to recover
      ",
      ]
    `);
  });

  it('describes an outage, and says how long the run will wait past its time limit', () => {
    const outage = { text: 'nothing has succeeded for 90 s; n3 exited', maxWait: 52.5 };
    expect([11.2, 0].map((left) => progressLine({ ...progress, active: [], left, outage }))).toMatchInlineSnapshot(`
      [
        "93 operations (90 ok, 2 fail, 1 info) · no fault · nothing has succeeded for 90 s; n3 exited · 12 s left",
        "93 operations (90 ok, 2 fail, 1 info) · no fault · nothing has succeeded for 90 s; n3 exited · waiting up to 53 s for the cluster to recover",
      ]
    `);
  });

  it('shows one block on a terminal and clears it at the end', async () => {
    const { view, written } = await makeView(true);
    view.show(progress);
    const text = written.join('');
    for (const part of ['12 s left', '90 ok, 2 fail, 1 info', 'partition n3 | n1 n2']) expect(text).toContain(part);
    written.length = 0;
    view.end();
    expect(written.join('')).not.toContain('s left');
  });
});

it('logs a shrink of five minutes in a few lines, at least once a minute', async () => {
  const written = [] as string[];
  const clock = { now: 0 };
  const stream = { isTTY: false, write: (text: string) => written.push(text) };
  const view = await shrinkProgressView(stream as never, () => clock.now, 5_000);
  for (; clock.now <= 300_000; clock.now += 100) view.show({ stage: 'Recording the run', size: null, used: 0 });
  expect(written).toHaveLength(7);
});
