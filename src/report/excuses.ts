/**
 * An excuse is an event that may show a bug, but that did not fail its run, because a correct system may behave in the
 * same way. A search counts its excuses, so that a pass does not hide them.
 */
import type { FailOn } from '../core/fail-on.ts';
import type { NodeWarning } from '../core/node-warnings.ts';

export interface Excuse {
  readonly kind: FailOn | 'unserving-majority' | 'differing-replicas' | 'untolerated-fault' | 'warning';
  /** The rule that a node has broken. Set for the kinds `status` and `warning`. */
  readonly rule?: NodeWarning['kind'];
  /** One line that says what happened. */
  readonly text: string;
}

/** For each kind, a phrase that follows "3 seeds had", and a sentence that says what would make the event a failure. */
const texts: { readonly [Kind in Excuse['kind']]: readonly [event: string, advice: string] } = {
  crash: ['a node that crashed or exited', 'To fail on it, add --fail-on crash.'],
  down: ['a node that did not start again', 'To fail on it, add --fail-on down.'],
  status: ['inconsistent terms or leaders', 'To fail on it, add --fail-on status.'],
  'unserving-majority': ['an outage after the leader was cut off', 'To fail on it, declare anyMajorityServes: true.'],
  'differing-replicas': [
    'replicas that differed at the end',
    'That fails a simulated store that declares converges: true, unless a fault may have had a lasting effect.',
  ],
  'untolerated-fault': ['a failure after a fault that the system need not tolerate', 'No flag makes that a failure.'],
  warning: ['a warning', 'It is guessed from messages or logs, so it fails a run only through its effect on a client.'],
};

export const nameExcuse = ({ kind, rule }: Excuse): string => texts[kind][0] + (rule === undefined ? '' : ` (${rule})`);

export const adviseOnExcuse = ({ kind }: Excuse): string => texts[kind][1];
