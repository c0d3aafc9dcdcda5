/**
 * GitHub workflow commands, which are log lines that the runner interprets. The runner accepts two syntaxes: `::error
 * title=a::text` at the start of a line, and the older `##[error]text` anywhere in a line (see `ActionCommand.cs` in
 * actions/runner).
 */

/**
 * Escapes both command syntaxes, so that output from a store cannot issue workflow commands. Uses JSON escapes, so that
 * JSON output keeps its meaning.
 */
export const withoutCommands = (text: string): string =>
  text.replace(/^(\s*):(?=:)/gm, String.raw`$1\u003a`).replaceAll('##[', String.raw`#\u0023[`);

const escapeData = (text: string): string =>
  text
    .replaceAll('%', '%25')
    .replaceAll('\r', '%0D')
    .replaceAll('\n', '%0A')
    .replaceAll('##[', String.raw`#\u0023[`);

const escapeProperty = (text: string): string => escapeData(text).replaceAll(':', '%3A').replaceAll(',', '%2C');

/** Formats a workflow command, such as `::error title=raft::The run failed.` */
export function workflowCommand(name: string, text: string, title?: string): string {
  return `::${name}${title === undefined ? '' : ` title=${escapeProperty(title)}`}::${escapeData(text)}`;
}
