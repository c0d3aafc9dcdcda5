// The code that the guides of 0.1.0 (docs/adding-a-*.md) had people write inside a checkout still compiles there.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { check, compiles, emptyFolder, openRelease, root } from '../../../lib.mjs';

const { here } = openRelease('f55098e');
check('the files of the guides compile', () => {
  const guides = here('guides');
  const files = readdirSync(guides, { recursive: true }).filter((name) => /(?<!\.test)\.ts$/.test(name));
  // With rootDirs, relative imports resolve as if the files were in the checkout.
  const compilerOptions = { rootDirs: [root, guides] };
  compiles(emptyFolder(), { extends: join(root, 'tsconfig.json'), compilerOptions, include: [], files: files.map((name) => join(guides, name)) });
});
