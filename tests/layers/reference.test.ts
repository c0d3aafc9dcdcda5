import { join } from 'node:path';
import { expect, it } from 'vitest';
import { root } from './program.ts';
import { referencePage, regenerateCommand } from './reference-page.ts';

it('docs/generated/reference.md is up to date', async () => {
  await expect(
    await referencePage(),
    `The page is stale. Regenerate it with: ${regenerateCommand}`,
  ).toMatchFileSnapshot(join(root, 'docs/generated/reference.md'));
});
