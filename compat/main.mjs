// Runs the checks of all releases and parts, or of those that the arguments name.
import { readdirSync, rmSync } from 'node:fs';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { checks, openRelease, root, scratch } from './lib.mjs';

const list = (folder) =>
  readdirSync(fileURLToPath(new URL(folder, import.meta.url))).map((name) => basename(name, '.mjs'));
const releases = list('releases');
const genericParts = list('checks');
const listOwnParts = (release) => list(`releases/${release}/checks`);
const parts = [...new Set([...genericParts, ...releases.flatMap(listOwnParts)])];

/** The parts without a file in checks/ belong to single releases. They start new runs, so they are slow. */
const skippedBy = { '--quick': parts.filter((part) => !genericParts.includes(part)), '--slow': genericParts };
const isFlag = (word) => Object.hasOwn(skippedBy, word);
const skipped = process.argv.filter(isFlag).flatMap((flag) => skippedBy[flag]);
const words = process.argv.slice(2).filter((word) => !isFlag(word));
const select = (names) =>
  names.some((name) => words.includes(name)) ? names.filter((name) => words.includes(name)) : names;
const timeOut = () => new Promise((_, reject) => setTimeout(reject, 600_000, new Error('no answer within 10 minutes')));

/** Prints the result of a check, and returns whether it holds. A check may return a remark. */
async function attempt(title, body) {
  try {
    const remark = await Promise.race([body(), timeOut()]);
    console.log(`ok     ${title}${typeof remark === 'string' ? ` (${remark})` : ''}`);
    return true;
  } catch (error) {
    console.log(
      `BROKEN ${title}: ${String(error?.message ?? error)
        .replaceAll(/\s+/g, ' ')
        .slice(0, 600)}`,
    );
    return false;
  } finally {
    process.chdir(root);
  }
}

async function runRelease(release) {
  const results = [];
  for (const part of select(parts).filter((one) => !skipped.includes(one))) {
    try {
      if (genericParts.includes(part)) (await import(`./checks/${part}.mjs`)).addChecks(openRelease(release));
      if (listOwnParts(release).includes(part)) await import(`./releases/${release}/checks/${part}.mjs`);
    } catch (error) {
      checks.push(['loading the checks', () => Promise.reject(error)]);
    }
    for (const [title, body] of checks.splice(0)) results.push(await attempt(`${release} ${part}: ${title}`, body));
  }
  return results;
}

const unknown = words.find((word) => ![...releases, ...parts].includes(word));
let exitCode = unknown === undefined ? 0 : 254;
if (unknown !== undefined)
  console.error(`Unknown release or part "${unknown}". Known: ${[...releases, ...parts].join(', ')}.`);
else
  for (const release of select(releases)) {
    const results = await runRelease(release);
    console.log(`${release}: ${results.filter(Boolean).length} of ${results.length} checks hold`);
    if (results.includes(false)) exitCode = 1;
  }
rmSync(scratch, { recursive: true, force: true });
process.exit(exitCode);
