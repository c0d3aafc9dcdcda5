/**
 * Upgrades the figures in a results.json that lacks the total `served`, which is true of format 1 and of the first
 * release of format 2. The figures keep the values that were measured then.
 */
import { addServed } from '../report/figures.ts';
import type { FaultReport, RunReport, Served, ServedOperations } from '../report/run-report.ts';
import type { Fields } from './format.ts';

interface FormerFault extends Omit<FaultReport, 'confirmed' | 'served' | 'recovery'> {
  readonly during: { readonly ok: number; readonly fail: number; readonly info: number };
  readonly writes: Served & { readonly againAfter: number | null };
  readonly served?: ServedOperations;
}

export function upgradeFigures(file: Fields): RunReport {
  if (file['served'] !== undefined) return file as unknown as RunReport;
  const faults = (file['faults'] as readonly FormerFault[]).map(upgradeFault);
  const reads = addServed(faults.map(({ served }) => served.reads));
  const writes = addServed(faults.map(({ served }) => served.writes));
  return { ...(file as unknown as RunReport), faults, served: { reads, writes } };
}

/**
 * These reports lack the period `confirmed`, so the fault's whole duration is used instead. If the count of reads is
 * missing too, it is estimated as all operations minus the writes.
 */
function upgradeFault({ during, writes, served, ...fault }: FormerFault): FaultReport {
  const all = during.ok + during.fail + during.info;
  const reads = { ok: Math.max(0, during.ok - writes.ok), all: Math.max(0, all - writes.all) };
  return {
    ...fault,
    confirmed: fault.proof.held ? { from: fault.begunAt, to: fault.endedAt } : null,
    served: { reads: served?.reads ?? reads, writes: served?.writes ?? { ok: writes.ok, all: writes.all } },
    recovery: writes.againAfter,
  };
}
