/** Builds a checkout before its command-line programs load compiled code. */
import { bringUpToDate, checkout } from './up-to-date.js';

/** The exit code for usage errors. Node's default of 1 cannot be used, because it means that a violation was found. */
const usageExitCode = 254;

/**
 * Builds if the sources have changed. Checking for changes takes as long as running a short command. The tests and CI
 * therefore build once, and skip the check by setting HARNESS_BUILT to the checkout's folder.
 */
export async function buildForCommand() {
  if (process.env['HARNESS_BUILT'] !== checkout) await orExit(bringUpToDate(console.error));
}

/**
 * Prints the error and exits if the build fails.
 * @param {Promise<void>} build
 */
export async function orExit(build) {
  try {
    await build;
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    process.exit(usageExitCode);
  }
}
