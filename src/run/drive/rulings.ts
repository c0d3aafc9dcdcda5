/** Asks the recovery policy about the checks of a run, and keeps its rulings for the history. */
import { type ClusterState, readRecoveryFacts } from '../facts/recovery-facts.ts';
import type { MarkEvent, RecordedRuling } from '../history/marks.ts';
import type { Test } from '../plan/plan.ts';
import { type RecoveryFacts, type RecoveryCheck, type Ruling, ruleOn } from '../plan/recovery-policy.ts';

export class Rulings {
  readonly #test: Test;
  readonly #readState: () => ClusterState;
  readonly #marks: MarkEvent[] = [];
  readonly #latest = new Map<RecoveryCheck, Ruling>();

  constructor(test: Test, readState: () => ClusterState) {
    this.#test = test;
    this.#readState = readState;
  }

  get facts(): RecoveryFacts {
    return readRecoveryFacts(this.#test, this.#marks, this.#readState());
  }

  /** The latest ruling on each check. */
  get recorded(): readonly RecordedRuling[] {
    return Array.from(this.#latest, ([check, { mode, why }]) => ({ check, mode, ...(why && { why }) }));
  }

  /** Must be called with every mark of the history. */
  marked(event: MarkEvent): void {
    this.#marks.push(event);
  }

  on(check: RecoveryCheck): Ruling {
    const ruling = ruleOn(check, this.#test, this.facts);
    this.#latest.set(check, ruling);
    return ruling;
  }
}
