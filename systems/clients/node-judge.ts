/** Embeds a Node program in the script of a bug report, for races, which need several connections at once. */

/** Node itself exits with 1 after an uncaught error, so the verdicts have other codes. */
const preamble = String.raw`const [port, runs] = process.argv.slice(2).map(Number);
function found(...lines) { console.log(lines.join('\n')); process.exit(42); }
function undecided(reason) { console.error(reason); process.exit(2); }
if (!(runs >= 1)) undecided('RUNS must be a number of at least 1.');
const watchdog = setTimeout(() => undecided('A run had not ended after WAIT seconds.'), 1000 * process.env.WAIT);`;

export interface NodeJudge {
  /** Each becomes a constant of the program. */
  readonly constants: { readonly [name: string]: unknown };
  /** Calls `found` if the bug shows, or `undecided` if it cannot tell. Otherwise it just ends. It must call `watchdog.refresh()` before each run. */
  readonly program: string;
  /** The default number of runs. */
  readonly runs: number;
}

/** A list has one line for each element. JSON has no line breaks of its own, so no value can end the shell's here-document. */
function declare([name, value]: readonly [string, unknown]): string {
  const text = Array.isArray(value)
    ? `[\n${value.map((item) => `  ${JSON.stringify(item)},\n`).join('')}]`
    : JSON.stringify(value);
  return `const ${name} = ${text};`;
}

/** Returns the shell function `judge_race`. Put it before any `cd`: Node looks for packages where the script has started. */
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
