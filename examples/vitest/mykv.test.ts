// Copy this folder into a project that has harness-ts and vitest, and run: npx vitest run
import { join } from 'node:path';
import { assertPassed, replay, test } from 'harness-ts';
import { describe, it } from 'vitest';
import mykv from './mykv.ts';

describe.concurrent('mykv', { timeout: 600_000 }, () => {
  it('stays linearizable when its node is killed', async ({ signal }) => {
    assertPassed(
      await test({ system: mykv, env: 'sim', nodeCount: 1, nemesis: 'kill', timeLimit: 10, seed: 1, signal }),
    );
  });

  // To add a failed run to the folder: npx harness keep --failures regressions
  it('has no regressions', async ({ signal }) => {
    assertPassed(await replay(join(import.meta.dirname, 'regressions'), { system: mykv, signal }));
  });
});
