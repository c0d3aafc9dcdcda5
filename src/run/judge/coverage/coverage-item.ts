/**
 * The result of one check that a run tested enough, such as "some write succeeded". Its advice to the user is a
 * structured list, which `toCoverageItem` turns into text.
 */
import type { Observation } from '../../../core/observed/observations.ts';
import { type Advice, type Statement, describeStatement } from '../../../report/reasons.ts';
import type { CoverageItem } from '../../../report/run-report.ts';

export interface Coverage extends Statement, Pick<CoverageItem, 'name' | 'met' | 'f'> {
  /** The observations that caused the item to be unmet. */
  readonly observations?: readonly Observation[];
}

export const unmet = (name: string, text: string, ...advice: readonly Advice[]): Coverage => ({
  name,
  met: false,
  text,
  advice,
});

export const toCoverageItem = (item: Coverage): CoverageItem => ({
  name: item.name,
  met: item.met,
  ...(item.f !== undefined && { f: item.f }),
  text: describeStatement(item),
});

/** The name of the coverage item that is unmet if the run was stopped for lack of memory. */
export const memoryItem = 'enough memory';

/** The name of the coverage item that is met if the final reads succeeded. */
export const finalReadsItem = 'served after healing';

/** The name of the coverage item that is met if a script's calls and faults were all performed. */
export const scriptItem = 'script performed';

/** The name of the coverage item that requires a successful operation during a fault. */
export const servedItem = 'served during faults';
