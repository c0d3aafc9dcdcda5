/** Turns the start commands of a store's definition into the function `launch` of a bug report's script. */
import type { NodeSetup } from '../../src/core/command-steps.ts';
import { quoteText } from './shell-text.ts';

/**
 * Whether a script can safely start the node in another folder and at another port. The node must be one program,
 * because the script signals only that, and must name no secret and no path outside its folder. It must not need
 * `files`, because a bug report does not quote them.
 */
function isMovable({ command, environment, files, folder, client, image, build }: NodeSetup): boolean {
  const text = [...command, ...Object.values(environment)].join('\n');
  return (
    (image ?? build) === undefined &&
    /^(?!(?:\w*sh|env)$)[\w.-]+$/.test(command[0] ?? '') &&
    [folder, ...client.split(':')].every((part) => text.includes(part)) &&
    !/\[redacted\]|\$\{|\.\.\/|(?<![\w/])\/\w/.test(text.replaceAll(folder, 'folder')) &&
    Object.keys(files).length === 0
  );
}

/** Quotes a text for the shell, and replaces the nodes' folders, hosts and ports with the script's, such as `$dir/n1`. */
function relocate(text: string, starts: readonly NodeSetup[]): string {
  const places = new Map(
    starts.flatMap(({ node, folder, client }, index) => {
      const [host = '', port = ''] = client.split(':');
      return [
        [folder, `"$dir/${node}"`],
        [host, '127.0.0.1'],
        [port, `$((PORT + ${index + 1}))`],
        [String(Number(port) + 100), `$((PORT + ${index + 101}))`],
      ];
    }),
  );
  const place = new RegExp(`((?<!\\w)(?:${[...places.keys()].map((key) => RegExp.escape(key)).join('|')})(?!\\d))`);
  const parts = text.split(place).map((part, index) => (index % 2 === 1 ? places.get(part) : part && quoteText(part)));
  return parts.join('') || "''";
}

/**
 * Returns the server's program, which becomes the default of `$SERVER`, and the shell function `launch`, which starts it.
 * Returns undefined if any node cannot be started the way the definition starts it.
 */
export function formatOwnStart(
  starts: readonly NodeSetup[],
): { readonly program: string; readonly launch: string } | undefined {
  const program = starts[0]?.command[0];
  if (program === undefined || !starts.every((start) => isMovable(start) && start.command[0] === program))
    return undefined;
  const quote = (text: string): string => relocate(text, starts);
  const cases = starts.flatMap(({ node, command, environment }) => [
    `    ${node})`,
    [
      '      exec env',
      ...Object.entries(environment).map(([name, value]) => quote(`${name}=${value}`)),
      '"$server"',
      ...command.slice(1).map(quote),
      ';;',
    ].join(' '),
  ]);
  const launch = [
    'launch() {',
    '  server=$(command -v "$SERVER")',
    '  case $server in /*) ;; *) server=$PWD/$server ;; esac',
    '  mkdir -p "$dir/$1" && cd "$dir/$1" || exit',
    '  case $1 in',
    ...cases,
    '  esac',
    '}',
  ];
  return { program, launch: launch.join('\n') };
}
