// Run it in this folder: FIXED=1 npx vitest run
import { assertPassed, sweep } from 'harness-ts';
import { it } from 'vitest';

it('sells a seat completely or not at all', { timeout: 600_000 }, async ({ signal }) => {
  const project = { compose: 'compose.yaml', client: './client.mjs' };
  assertPassed(await sweep('network', { ...project, stages: 1, seed: 1, signal }));
});
