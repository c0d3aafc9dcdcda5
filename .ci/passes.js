// Remembers which test files have passed on a commit, so that an interrupted run can resume. Nothing is remembered or
// recalled unless $RESUMED_COMMIT is set, and the checkout is still exactly that commit.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

const { RESUMED_COMMIT, SAMPLES } = process.env;

/** The folder of the passes. A pass with few random cases does not count for a run with more. */
export const passesFolder = `.ci/logs/passes/${RESUMED_COMMIT}-${SAMPLES}`;

/**
 * Runs git, and returns the lines of its output.
 * @param {...string} words
 */
export const git = (...words) =>
  execFileSync('git', ['--no-optional-locks', ...words], { encoding: 'utf8' })
    .split('\n')
    .filter(Boolean);

const isOnCommit = () =>
  Boolean(RESUMED_COMMIT) &&
  git('rev-parse', 'HEAD')[0] === RESUMED_COMMIT &&
  git('status', '--porcelain', '--untracked-files=normal').length === 0;

/**
 * @param {string} test The path of a test file in which every test has passed.
 * @param {string} counts Its line for the file $COUNTS.
 */
export function rememberPass(test, counts) {
  if (!isOnCommit()) return;
  const path = `${passesFolder}/${test}.counts`;
  mkdirSync(dirname(path), { recursive: true });
  // The rename is atomic, so a killed run leaves no partial line.
  writeFileSync(`${path}.new`, counts);
  renameSync(`${path}.new`, path);
}

/**
 * Returns the test files that have passed before, each with its line for the file $COUNTS.
 * @param {readonly string[]} tests
 */
export function recallPasses(tests) {
  const passed = isOnCommit() ? tests.filter((test) => existsSync(`${passesFolder}/${test}.counts`)) : [];
  return new Map(passed.map((test) => [test, readFileSync(`${passesFolder}/${test}.counts`, 'utf8')]));
}
