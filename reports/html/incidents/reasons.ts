/**
 * Numbers the ordering constraints of an incident. Constraints on the same two operations are merged into one arrow.
 */
import type { Reason } from '../../../src/report/incident.ts';
import { clip } from '../../wording.ts';

export interface NumberedReason extends Reason {
  readonly number: number;
}

export function numberReasons(reasons: readonly Reason[]): readonly NumberedReason[] {
  const pairs = new Map<string, Reason>();
  for (const reason of reasons) {
    const pair = `${reason.before} ${reason.after}`;
    const known = pairs.get(pair);
    const why = clip(reason.why, 400);
    // Prefer any other rule to reads-from, which explains least about why a read is illegal.
    const rule = known === undefined || known.rule === 'reads-from' ? reason.rule : known.rule;
    pairs.set(pair, { ...reason, rule, why: known === undefined ? why : `${known.why} ${why}` });
  }
  return [...pairs.values()].map((reason, index) => ({ ...reason, number: index + 1 }));
}
