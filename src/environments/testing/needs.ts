/** Skips tests that need a facility which this machine lacks, such as Docker, root or a C compiler. */
import type { TaskMeta } from 'vitest';

declare module 'vitest' {
  interface TaskMeta {
    /** `scripts/skip-reasons.js` prints it, and `.ci/count-tests.js` decides whether it is acceptable. */
    skipReason?: string;
  }
}

/** Returns the options for a test or suite. `reason` says why the facility is missing, and is null if it is there. */
export const needs = (reason: string | null): { readonly skip: boolean; readonly meta: TaskMeta } =>
  reason === null ? { skip: false, meta: {} } : { skip: true, meta: { skipReason: reason } };

export const whyNoLinux: string | null = process.platform === 'linux' ? null : 'The test needs Linux.';
