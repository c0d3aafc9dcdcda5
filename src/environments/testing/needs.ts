/** Skips tests that need a facility which this machine lacks, such as Docker, root or a C compiler. */

interface SkipOptions {
  readonly skip: boolean;
  /** `scripts/skip-reasons.js` prints the reason, and `.ci/count-tests.js` decides whether it is acceptable. */
  readonly meta: { readonly skipReason?: string };
}

/** Returns the options for a test or suite. `reason` says why the facility is missing, and is null if it is there. */
export const needs = (reason: string | null): SkipOptions =>
  reason === null ? { skip: false, meta: {} } : { skip: true, meta: { skipReason: reason } };

export const whyNoLinux: string | null = process.platform === 'linux' ? null : 'The test needs Linux.';
