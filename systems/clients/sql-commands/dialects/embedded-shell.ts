/** The part of a bug report's script that starts the command-line client of an embedded engine, such as `sqlite3`. */
import { quoteText } from '../../shell-text.ts';

/** Returns the shell definitions. `opening` has the SQL to send each time the program starts. */
export const defineEmbeddedShell = (program: string, flags: string, opening: string): string =>
  `# Set CLI to use another build of the engine's shell.
CLI=\${CLI:-${program}} opening=${quoteText(opening)}
programs=$CLI
launch() { exec "$CLI" ${flags} "$dir/db" <"$dir/input"; }`;
