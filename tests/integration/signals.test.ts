/** Tests a run that is terminated by a service manager. signals.extended.test.ts covers other signals. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { TempProject } from './temp-project.ts';
import { hasServed, runAndSignal } from './signaled-run.ts';

let project: TempProject;
beforeEach(() => {
  project = new TempProject();
});
afterEach(() => project[Symbol.dispose]());

test('SIGTERM to all processes of a run is inconclusive, and the partial history is checked', async () => {
  const { code, out, err, left } = await runAndSignal(
    project,
    () => hasServed(project),
    ({ harness, nodes, janitors }) => {
      for (const pid of [...nodes, ...janitors, harness]) process.kill(pid, 'SIGTERM');
    },
  );
  expect(out).toMatch(/^\? Inconclusive: /m);
  expect(out).toMatch(/n1 was killed by SIGTERM, which harness did not send \(\d+\.\d s into the run\)/);
  expect(out).toMatch(/✓ linearizable +holds \(claimed\)/);
  expect(err).toContain('The harness received SIGTERM. Interrupted');
  expect({ code, left }).toEqual({ code: 2, left: [] });
});
