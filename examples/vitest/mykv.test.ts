// Copy this folder into a project that has harness-ts and vitest, and run: npx vitest run
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { assertPassed, replay, test } from 'harness-ts';
import { describe, it } from 'vitest';
import mykv from './mykv.ts';

// Each file is the script.json of a shrunk failure.
const regressions = join(import.meta.dirname, 'regressions');
const scripts = readdirSync(regressions).filter((name) => name.endsWith('.json'));

describe.concurrent('mykv', { timeout: 600_000 }, () => {
  it('stays linearizable when its node is killed', async ({ signal }) => {
    assertPassed(
      await test({ system: mykv, env: 'sim', nodeCount: 1, nemesis: 'kill', timeLimit: 10, seed: 1, signal }),
    );
  });

  it.for(scripts)('no longer fails %s', async (name, { signal }) => {
    assertPassed(await replay(join(regressions, name), { system: mykv, signal }));
  });
});
