// Run it in this folder: FIXED=1 npx vitest run
import { assertPassed, sweep } from 'harness-ts';
import { it } from 'vitest';

it('credits once if a reply of Redis is lost', { timeout: 600_000 }, async ({ signal }) => {
  const project = { compose: 'compose.yaml', client: './client.mjs' };
  const cases = { site: 'redis to api', stages: 1, seed: 1 };
  assertPassed(await sweep('network', { ...project, ...cases, signal }));
});
