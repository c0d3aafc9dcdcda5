/** Runs that receive signals because a service stops, a job is cancelled or a terminal closes. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Workplace } from './harness-program.ts';
import { hasServed, signalled } from './signalled.ts';

let place: Workplace;
beforeEach(() => {
  place = new Workplace();
});
afterEach(() => place[Symbol.dispose]());

test('SIGTERM to all processes of a run at once ends it with what was recorded, and blames nobody', async () => {
  const { code, out, err, left } = await signalled(
    place,
    () => hasServed(place),
    ({ harness, nodes, supervisors }) => {
      for (const pid of [...nodes, ...supervisors, harness]) process.kill(pid, 'SIGTERM');
    },
  );
  expect(out).toMatch(/^\? Inconclusive: /m);
  expect(out).toMatch(/n1 was killed by SIGTERM, which harness did not send \(\d+\.\d s into the run\)/);
  expect(out).toMatch(/✓ linearizable +holds \(claimed\)/);
  expect(err).toContain('The harness received SIGTERM. Interrupted: ');
  expect({ code, left }).toEqual({ code: 2, left: [] });
});
