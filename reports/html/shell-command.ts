/** Renders a command of harness so that it still works after its page has been copied to another machine. */
import { type Content, html } from './markup.ts';

/** Matches a word of the shell with its quotes, or the spaces between two words. */
const token = /(?:'[^']*'|"[^"]*"|\\.|\S)+|\s+/gs;

const isAbsolute = (word = ''): boolean => /^'?\//.test(word);

/**
 * An absolute path of the results folder is valid only on the machine that made the run. This function therefore
 * removes an absolute `--store`, and client/run-paths.ts replaces the absolute path of a run with its path on the
 * reader's machine. `runs` maps the name of each run that the command may mention to its folder, relative to the page.
 */
export function shellCommand(command: string, runs: ReadonlyMap<string, string>): Content {
  const tokens = command.match(token) ?? [];
  const store = tokens.findIndex((word, index) => word === '--store' && isAbsolute(tokens[index + 2]));
  return (store > 0 ? tokens.toSpliced(store - 1, 4) : tokens).map((word) => {
    // Browsers would otherwise break the line after the dashes of a flag.
    if (/^--[a-z-]{1,30}$/.test(word)) return html`<span class="flag">${word}</span>`;
    const [, folder] =
      [...runs].find(([name]) => isAbsolute(word) && word.replace(/'$/, '').endsWith(`/${name}`)) ?? [];
    return folder === undefined ? html`<span>${word}</span>` : html`<span data-run-path="${folder}">${word}</span>`;
  });
}
