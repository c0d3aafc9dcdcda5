/** Embeds a Node program in the script of a bug report, for races, which need several connections at once. */

/**
 * The start of every embedded program. `found` exits with 42 and `undecided` with 2, because Node uses 1 for uncaught
 * errors.
 */
const preamble = String.raw`const [port, runs] = process.argv.slice(2).map(Number);
function found(...lines) { console.log(lines.join('\n')); process.exit(42); }
function undecided(reason) { console.error(reason); process.exit(2); }
if (!(runs >= 1)) undecided('RUNS must be a number of at least 1.');
const watchdog = setTimeout(() => undecided('A run had not ended after WAIT seconds.'), 1000 * process.env.WAIT);`;

export interface NodeJudge {
  /** The values to declare as constants at the top of the program. */
  readonly constants: { readonly [name: string]: unknown };
  /**
   * The JavaScript source. It must call `found` if it reproduces the bug, call `undecided` if it cannot tell, and
   * otherwise just end. It must call `watchdog.refresh()` before each run of the race.
   */
  readonly program: string;
  /** The default number of runs. */
  readonly runs: number;
}

/**
 * Formats a `const` declaration, with one line per element of a list. JSON escapes line breaks, so no value can end the
 * surrounding here-document.
 */
function declare([name, value]: readonly [string, unknown]): string {
  const text = Array.isArray(value)
    ? `[\n${value.map((item) => `  ${JSON.stringify(item)},\n`).join('')}]`
    : JSON.stringify(value);
  return `const ${name} = ${text};`;
}

/**
 * Returns the shell function `judge_race`. Define it before any `cd`, because it records the starting directory, from
 * which Node must resolve packages such as `pg`.
 */
export const defineNodeJudge = ({ constants, program, runs }: NodeJudge): string =>
  [
    '# RUNS is how often to try the race.',
    'origin=$PWD',
    'judge_race() {',
    `  command -v node >/dev/null || undecided 'a race needs node.'`,
    `  (cd "$origin" && DIR=$dir WAIT=$WAIT exec node --input-type=module - $((PORT)) "\${RUNS:-${runs}}") <<'RACE'`,
    ...Object.entries(constants).map(declare),
    preamble,
    program,
    'process.exit(0);',
    'RACE',
    `  case $? in 0) ;; 42) found 'the claimed guarantee does not allow that result.' ;; *) check_running; undecided 'the race did not finish.' ;; esac`,
    '}',
  ].join('\n');
