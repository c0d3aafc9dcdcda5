/** Embeds a Node program in the script of a bug report, for races, which need several connections at once. */
import { type RaceFailure, listOwners } from '../../src/core/race.ts';
import { listAllOrders } from '../../src/core/races/orders.ts';
import { readScript } from './read-script.ts';

export interface NodeJudge {
  /**
   * The module in `scripts/` that exports the function `judge`. That function must call `found` if it reproduces the
   * bug, call `undecided` if it cannot tell, and otherwise just return.
   */
  readonly program: `${string}.js`;
  /** The fields of the argument of `judge`. */
  readonly fields: { readonly [name: string]: unknown };
  /** The default number of runs. */
  readonly runs: number;
}

/** Replaces each import of a neighboring module by its code, once. The modules must not declare the same name. */
const inline = (name: string, done = new Set<string>()): string =>
  readScript(name).replaceAll(/^import .* from '\.\/(.*)';\n/gm, (_, other: string) =>
    done.has(other) ? '' : `${inline(other, done.add(other))}\n\n`,
  );

/** Escapes line breaks, so that no value can end the here-document, and all other characters that a report may change. */
const toAscii = (value: unknown): string =>
  JSON.stringify(value).replaceAll(/[^ -~]/g, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** Formats a field with one line for each element of a list. */
function formatField([name, value]: readonly [string, unknown]): string {
  const text = Array.isArray(value)
    ? `[\n${value.map((item) => `    ${toAscii(item)},\n`).join('')}  ]`
    : toAscii(value);
  return `  ${name}: ${text},`;
}

/**
 * Returns the shell function `judge_race`. Define it before any `cd`, because it records the starting directory, from
 * which Node must resolve packages such as `pg`.
 */
export const defineNodeJudge = ({ program, fields, runs }: NodeJudge): string =>
  [
    `RUNS=\${RUNS:-${runs}}`,
    readScript('judge-race.sh'),
    'race_program() {',
    "  cat <<'RACE'",
    inline(program),
    '',
    'await judge({',
    ...Object.entries(fields).map(formatField),
    '});',
    'process.exit(0);',
    'RACE',
    '}',
  ].join('\n');

/** Returns the fields that `scripts/repeat-race.js` needs. `encode` converts a command to the argument of its `send`. */
export const listRaceFields = <Command>(
  { race, model }: RaceFailure<Command>,
  encode: (command: Command) => unknown,
): NodeJudge['fields'] => ({
  commands: race.sessions.flat().map(encode),
  owners: listOwners(race),
  copies: race.copies ?? 1,
  isLinearizable: model === 'linearizable',
  orders: listAllOrders(race as RaceFailure['race']),
});
