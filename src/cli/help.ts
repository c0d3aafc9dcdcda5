/** The output of `--help`. */
import { resolveDocLinks } from '../campaigns/installation.ts';
import { invariant } from '../core/errors.ts';
import { capitalize } from '../core/format.ts';
import { wrap } from '../core/wrap.ts';
import type { Choices, Flag, Flags } from '../frontend/options/flag.ts';
import { type Section, formatSections } from './columns.ts';
import { type Command, commandGroups, commands, listKinds } from './commands.ts';
import { formatUsage, visibleFlags } from './flag-definitions.ts';

export const generalFlags: Section = {
  title: 'General:',
  rows: [
    ['--verbose', 'show all statistics, and stack traces of internal errors'],
    ['-h, --help', 'show this help'],
    ['-v, --version', 'show the version and its commit'],
  ],
};

const purpose =
  'Tests whether a replicated store keeps its consistency guarantees while nodes, networks, disks and clocks fail.';

export function formatProgramHelp(width: number): string {
  const groups = Object.entries(commandGroups).map(([title, group]): Section => ({
    title: `${title}:`,
    rows: Object.entries(group).map(([name, { summary }]) => [name, summary]),
  }));
  return [
    'Usage: harness COMMAND [flags]',
    wrap(purpose, 0, width).join('\n'),
    ...formatSections([...groups, generalFlags], width),
    resolveDocLinks(
      'Run harness COMMAND --help for flags and examples, or start with the tutorial (docs/guides/tutorial.md).',
    ),
  ].join('\n\n');
}

/** Returns the help of a command that has several kinds, such as `sweep`. Returns null for any other word. */
export function formatKindsHelp(name: string | undefined, width: number): string | null {
  const rows = listKinds(name).map((kind) => [kind, commands[`${name} ${kind}`]?.summary ?? ''] as const);
  if (rows.length === 0) return null;
  return [
    `Usage: harness ${name} KIND [flags]`,
    ...formatSections([{ title: 'Kinds:', rows }], width),
    `Run harness ${name} KIND --help for flags and examples.`,
  ].join('\n\n');
}

const heading = ({ group = 'Flags' }: Flag): string => `${group}:`;

/** `showsAll` is true for `--help-all`. */
export async function formatCommandHelp(
  name: string,
  command: Command,
  { width, choices, showsAll }: { readonly width: number; readonly choices: Choices; readonly showsAll: boolean },
): Promise<string> {
  const { summary, positional, examples } = command;
  const short = showsAll ? undefined : command.shortHelp;
  const all = await command.flags(choices);
  const flags = visibleFlags(short === undefined ? all : selectFlags(all, short.flags.split(' ')));
  const groups = [...new Set(flags.map(([, flag]) => heading(flag)))].map((title): Section => ({
    title,
    rows: flags
      .filter(([, flag]) => heading(flag) === title)
      .map(([spelling, flag]) => [formatUsage(spelling, flag), resolveDocLinks(flag.description)]),
  }));
  const rows = positional === undefined ? [] : [[positional.placeholder, positional.description] as const];
  const hasDuration = flags.some(([, { value }]) => value === 'TIME');
  const others = `harness ${name} --help-all shows ${visibleFlags(all).length - flags.length} more flags, for:`;
  return [
    ['Usage: harness', name, ...rows.map(([placeholder]) => `[${placeholder}]`), '[flags]'].join(' '),
    wrap(`${capitalize(summary)}.`, 0, width).join('\n'),
    ...formatSections([{ title: 'Arguments:', rows }, ...groups, generalFlags], width),
    ...(short === undefined ? [] : [[others, ...short.others].join('\n  ')]),
    ...(hasDuration ? ['TIME is a number of seconds, or has a unit: 250ms, 30s, 5m, 1h30m.'] : []),
    ['Examples:', ...examples.flatMap(([line, comment]) => [`  # ${comment}`, `  harness ${line}`])].join('\n'),
  ].join('\n\n');
}

/** Returns the flags with these names, in that order and without their groups. */
const selectFlags = (flags: Flags, names: readonly string[]): Flags =>
  Object.fromEntries(
    names.map((name) => {
      const flag = flags[name];
      invariant(flag !== undefined, () => `the short help names the unknown flag ${name}`);
      return [name, { ...flag, group: 'Common flags' }];
    }),
  );
