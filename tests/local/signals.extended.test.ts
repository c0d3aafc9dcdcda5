/** Tests runs that receive signals from a terminal or another process. */
import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { TempProject } from '../integration/temp-project.ts';
import { hasServed, readHistory, isAlive, runAndSignal } from '../integration/signaled-run.ts';

let project: TempProject;
beforeEach(() => {
  project = new TempProject();
});
afterEach(() => project[Symbol.dispose]());

test('a closed terminal, which sends SIGHUP twice, stops the run, and the partial history is checked', async () => {
  const { code, out, left } = await runAndSignal(
    project,
    () => hasServed(project),
    ({ harness }) => {
      process.kill(harness, 'SIGHUP');
      setTimeout(() => process.kill(harness, 'SIGHUP'), 20);
    },
  );
  expect(out).toContain('The harness received SIGHUP.');
  expect(out).toMatch(/✓ linearizable +holds \(claimed\)/);
  expect({ code, left }).toEqual({ code: 2, left: [] });
});

test('Ctrl-C to the process group does not kill the nodes, even if the janitor got SIGTERM first', async () => {
  const { code, out, left } = await runAndSignal(
    project,
    () => hasServed(project),
    ({ harness, janitors }) => {
      for (const pid of janitors) process.kill(pid, 'SIGTERM');
      process.kill(-harness, 'SIGINT');
    },
  );
  expect(out).toContain('was interrupted');
  expect(out).not.toContain('which harness did not send');
  expect(out).toMatch(/✓ linearizable +holds \(claimed\)/);
  expect({ code, left }).toEqual({ code: 2, left: [] });
});

test('a node that is killed externally during setup is reported, and the run is inconclusive', async () => {
  const { code, out, left } = await runAndSignal(
    project,
    ({ nodes }) => nodes.length > 0,
    ({ nodes }) => process.kill(nodes[0] as number, 'SIGKILL'),
  );
  expect(out).toMatch(/environment failed.*SIGKILL/);
  expect({ code, left }).toEqual({ code: 2, left: [] });
});

test('a signal while the history is checked does not change the verdict', async () => {
  const hasEnded = (): boolean => readHistory(project).includes('"phase":"end"');
  const { code, out, left } = await runAndSignal(
    project,
    hasEnded,
    ({ harness }) => isAlive(harness) && process.kill(harness, 'SIGTERM'),
    2,
  );
  expect(out).toMatch(/✓ (?:Raft passed|linearizable +holds \(claimed\))/);
  const results = JSON.parse(readFileSync(project.path('store/latest/results.json'), 'utf8')) as object;
  expect(results).toMatchObject({ outcome: { exitCode: code } });
  expect(out).not.toContain('The harness received');
  expect(left).toEqual([]);
});
