/**
 * Describes a failure in a disk sweep by its fault and its location, such as ENOSPC on a write to the log. harness uses
 * this description to recognize known failures. It includes the location so that a new bug elsewhere in the code is not
 * mistaken for a known one.
 */
import type { CallEffect, CallSite } from '../../core/observed/disk-calls.ts';
import type { FailureId } from '../../report/failure-id.ts';

/**
 * The number of innermost stack frames that name a call site. The outer frames change more often, and say less about
 * the call.
 */
const siteDepth = 3;

/**
 * Returns the symptom of a disk case. It names the call site by its call, file and functions, because the site's id
 * changes with every build of the store.
 */
export function toDiskSymptom(
  outcome: string,
  { effect, site }: { readonly effect: CallEffect; readonly site: Pick<CallSite, 'call' | 'file' | 'functions'> },
): FailureId {
  const callers = site.functions.slice(0, siteDepth).join(' < ');
  return {
    kind: 'case',
    outcome,
    fault: effect,
    site: `${site.call} ${site.file || '.'}${callers && ` in ${callers}`}`,
  };
}
