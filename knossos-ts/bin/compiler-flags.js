/**
 * Makes V8 wait about eight times as long before it optimizes a function. With its defaults, V8 optimizes hundreds of
 * functions that a check runs for only a millisecond each, and compiling them costs as much CPU time as the check.
 * Flags apply to the whole process, so only the commands set them, and the library does not.
 */
'use strict';
const { statSync } = require('node:fs');

const laterTiers = '--invocation-count-for-turbofan=30000 --invocation-count-for-maglev=3000';

/** The flags for each major version of V8. Other versions keep their defaults, because an unknown flag prints an error. */
const flagsByVersion = { 14: laterTiers };

/** Checking a smaller file usually ends before V8 optimizes anything, and `node:v8` is slow to load. */
const maxSmallFileBytes = 2 ** 16;

/**
 * Sets the flags if an argument of the command names a large file, and returns whether it did.
 * @param {readonly string[]} args
 */
exports.delayOptimization = function delayOptimization(args) {
  const flags = flagsByVersion[Number.parseInt(process.versions.v8, 10)];
  if (flags === undefined || !args.some(isLargeFile)) return false;
  require('node:v8').setFlagsFromString(flags);
  return true;
};

/** @param {string} path */
function isLargeFile(path) {
  try {
    return (statSync(path, { throwIfNoEntry: false })?.size ?? 0) > maxSmallFileBytes;
  } catch {
    // The command reports a path that it cannot read.
    return false;
  }
}
