/** The built-in reports. They are not in the catalogue, because the threads that run seeds do not need them. */
import { reports } from '../../reports/index.ts';
import type { Reporter } from '../report/reporter.ts';

/** The reports by name, in the order in which they are written. */
export const reporters: { readonly [name: string]: Reporter } = reports;

/** The reports for one run of a batch. Omits the plots, which often take longer than the simulated run itself. */
export const reportersOfBatches: readonly Reporter[] = Object.values(reporters).filter(({ name }) => name !== 'plots');
