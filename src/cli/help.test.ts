import { expect, test } from 'vitest';
import { loadChoices } from '../frontend/options/flag.ts';
import { commands } from './commands.ts';
import { formatCommandHelp, formatKindsHelp, formatProgramHelp } from './help.ts';

/** The path to the manual depends on whether the code is compiled. */
const withPlainPaths = (help: string): string => help.replaceAll(/\((?:\.\.\/)+docs\//g, '(docs/');

test('the help of the program and of every command', async () => {
  // A placeholder keeps the snapshot independent of the registry. The reference page has the real names.
  const choices = { ...(await loadChoices()), systems: ['SYSTEMS'] };
  const pages = await Promise.all(
    Object.entries(commands).flatMap(([name, command]) =>
      (command.shortHelp === undefined ? [false] : [false, true]).map((showsAll) =>
        formatCommandHelp(name, command, { width: 100, choices, showsAll }),
      ),
    ),
  );
  const all = [formatProgramHelp(100), formatKindsHelp('sweep', 100), ...pages].join(`\n\n${'-'.repeat(100)}\n\n`);
  await expect(`${withPlainPaths(all)}\n`).toMatchFileSnapshot('testdata/help.txt');
});
