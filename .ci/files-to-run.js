// Usage: node .ci/files-to-run.js RANGE FILE...
// Prints those of the test files that still have to run. It leaves out the files that the range of commits does not
// affect, unless RANGE is empty. It also leaves out the files that have passed before, and adds their counts to $COUNTS.
import { appendFileSync } from 'node:fs';
import { selectAffected } from './affected.js';
import { git, passesFolder, recallPasses } from './passes.js';

const [range, ...all] = process.argv.slice(2);

/** The tests run on the working tree, so its uncommitted changes always count. A renamed file counts under both names. */
const listChanges = () => [
  ...[range, 'HEAD'].flatMap((commits) => git('diff', '--name-only', '--no-renames', commits, '--')),
  ...git('ls-files', '--others', '--exclude-standard'),
];

const affected = range === '' ? all : selectAffected(all, listChanges());
if (range !== '') console.error(`The changes in ${range} affect ${affected.length} of ${all.length} test files.`);

const passes = recallPasses(affected);
for (const counts of passes.values()) appendFileSync(process.env.COUNTS, counts);
if (passes.size > 0)
  console.error(
    `${passes.size} of ${affected.length} test files have already passed. To run them again, delete ${passesFolder}.`,
  );

for (const test of affected) if (!passes.has(test)) console.log(test);
