// The TypeScript files of project/ compile under strict rules, against the declarations of both packages.
import { existsSync, readdirSync } from 'node:fs';
import { check, compiles } from '../lib.mjs';

const compilerOptions = {
  module: 'nodenext',
  target: 'es2023',
  lib: ['es2023', 'esnext.disposable'],
  types: ['node'],
  strict: true,
  noEmit: true,
  allowImportingTsExtensions: true,
};
/** The declarations themselves are the same for all releases, so only the first compilation checks them. */
let compilations = 0;

export function addChecks({ here, copyOf }) {
  if (!existsSync(here('project'))) return;
  check('the exported types keep their fields, and their uses compile', () => {
    const folder = copyOf('project');
    compiles(folder, {
      compilerOptions: { ...compilerOptions, skipLibCheck: compilations++ > 0 },
      files: readdirSync(folder).filter((name) => name.endsWith('.ts')),
    });
  });
}
