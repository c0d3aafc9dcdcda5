/** The shell code with which the script of a bug report starts the shell of an embedded engine. */
import { quoteText } from '../../shell-text.ts';

/** `opening` has the statements that follow each start. */
export const defineEmbeddedShell = (program: string, flags: string, opening: string): string =>
  `# Set CLI to use another build of the engine's shell.
CLI=\${CLI:-${program}} opening=${quoteText(opening)}
programs=$CLI
launch() { exec "$CLI" ${flags} "$dir/db" <"$dir/input"; }`;
