import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { stores } from '../../systems/stores/index.ts';
import { root } from './program.ts';
import {
  referencePage,
  regenerateCommand,
  withRecoveryTables,
  withStoreOptions,
  withSystemList,
  withSystemTables,
} from './reference-page.ts';

it('docs/reference/commands.md is up to date', async () => {
  await expect(
    await referencePage(),
    `The page is stale. Regenerate it with: ${regenerateCommand}`,
  ).toMatchFileSnapshot(join(root, 'docs/reference/commands.md'));
});

it.each<readonly [string, (page: string) => string]>([
  ['systems/README.md', withSystemList],
  ['docs/reference/verdicts.md', withRecoveryTables],
  ...Object.values(stores)
    .filter(({ options }) => options.length > 0)
    .map(
      (store) => [`systems/stores/${store.name}/README.md`, (page: string) => withStoreOptions(page, store)] as const,
    ),
])('the tables in %s are up to date', async (page, withTables) => {
  const path = join(root, page);
  await expect(
    withTables(readFileSync(path, 'utf8')),
    `The page is stale. Regenerate it with: ${regenerateCommand}`,
  ).toMatchFileSnapshot(path);
});

it.each(Object.entries(catalogue.systems))(
  'the tables in systems/%s/README.md are up to date',
  async (name, system) => {
    const path = join(root, 'systems', name, 'README.md');
    await expect(
      withSystemTables(readFileSync(path, 'utf8'), system),
      `The page is stale. Regenerate it with: ${regenerateCommand}`,
    ).toMatchFileSnapshot(path);
  },
);

it('rejects a README without markers for its tables', () => {
  for (const system of Object.values(catalogue.systems))
    expect(() => withSystemTables('# Title\n', system)).toThrow('has no place for its tables');
});
