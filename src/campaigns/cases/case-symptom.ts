/** The symptom that names the fault and the site of a disk case. It keeps a known failure from hiding one at another site. */
import type { CallEffect, CallSite } from '../../core/observed/disk-calls.ts';
import type { FailureSymptom } from '../../report/failure-symptom.ts';

/** The number of functions that name a call site. Callers further out change more often, and say less. */
const siteDepth = 3;

/** Names the site without its id, because the id of a call site changes with every build. */
export function toDiskSymptom(
  outcome: string,
  { effect, site }: { readonly effect: CallEffect; readonly site: Pick<CallSite, 'call' | 'file' | 'functions'> },
): FailureSymptom {
  const callers = site.functions.slice(0, siteDepth).join(' < ');
  return {
    kind: 'case',
    outcome,
    fault: effect,
    site: `${site.call} ${site.file || '.'}${callers && ` in ${callers}`}`,
  };
}
