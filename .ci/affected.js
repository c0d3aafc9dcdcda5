// Decides which test files a change affects. Most extended tests run the compiled program, so their imports do not show
// which code they use. A change therefore affects every test, unless it is to a file that a test uses only by naming it.
import { readFileSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

/** Folders of the product that a test exercises only on purpose, each with the words that such a test contains. */
const features = {
  'reports/html/': /html|browser/i,
  'reports/plots/': /plot|png|html|browser/i,
  'reports/site/': /site|html|browser/i,
  'src/campaigns/matrix/': /matrix|merge|nightly/i,
  'src/campaigns/sweep/': /sweep|merge/i,
  'src/environments/attached/': /attach|--nodes/i,
  'src/environments/docker/': /docker|compose|container|image/i,
  'src/environments/kubernetes/': /kube/i,
};

/** @param {string} path */
const isTestCode = (path) => /^(?:tests|bench)\/.*\.ts$|\/testing\/.*\.ts$|\.test\.ts$/.test(path);

/**
 * Returns the tests that the changed files affect. All paths are relative to the working directory.
 * @param {readonly string[]} tests
 * @param {readonly string[]} changed
 */
export function selectAffected(tests, changed) {
  const patterns = changed.map(findPattern);
  return tests.filter((test) => {
    const text = readWithHelpers(test);
    return patterns.some((pattern) => pattern.test(text));
  });
}

/**
 * Returns a pattern that matches the text of each test that depends on the file.
 * @param {string} path
 */
function findPattern(path) {
  const everyTest = /^/;
  if (readFileSync('vitest.config.ts', 'utf8').includes(path)) return everyTest;
  if (isTestCode(path) || path.endsWith('.md')) return new RegExp(RegExp.escape(basename(path)));
  return Object.entries(features).find(([folder]) => path.startsWith(folder))?.[1] ?? everyTest;
}

/**
 * Returns the paths and the contents of a test and of all test code that it refers to, directly or not.
 * @param {string} test
 */
function readWithHelpers(test) {
  const paths = new Set([test]);
  let text = '';
  for (const path of paths) {
    const source = readFileSync(path, 'utf8');
    text += `${path}\n${source}`;
    for (const [reference] of source.matchAll(/\.\.?\/[\w./-]+\.ts\b/g)) {
      const helper = join(dirname(path), reference);
      if (isTestCode(helper) && statSync(helper, { throwIfNoEntry: false })?.isFile()) paths.add(helper);
    }
  }
  return text;
}
