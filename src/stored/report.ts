/** Upgrades a results.json of format 1. */
import type { FaultReport, RunReport } from '../report/run-report.ts';
import type { Fields } from './format.ts';
import { upgradeCommand, upgradeOptions } from './names.ts';
import { parseIdentity } from './report-identity.ts';
import { deriveIncidents } from './report-incidents.ts';

/** Throws if a field that every version wrote is missing. */
export function upgradeReport(file: Fields): Fields {
  const report = file as unknown as RunReport;
  const { promise, ...plan } = file['plan'] as Fields;
  return {
    roles: [],
    disruptions: [],
    operationErrors: [],
    ...file,
    plan: { ...plan, ...upgradeOptions(plan), ...(promise !== undefined && { claim: promise }) },
    command: upgradeCommand(report.command, report.plan),
    faults: report.faults.map(withServed),
    identity: file['identity'] ?? parseIdentity(report),
    incidents: file['incidents'] ?? deriveIncidents(report),
  };
}

/**
 * Estimates the field `served` of an old fault report, which counted only all operations and the writes during the fault.
 */
function withServed(fault: Omit<FaultReport, 'served'>): FaultReport {
  const { during, writes } = fault;
  const all = during.ok + during.fail + during.info;
  const reads = { ok: Math.max(0, during.ok - writes.ok), all: Math.max(0, all - writes.all) };
  return { served: { reads, writes: { ok: writes.ok, all: writes.all }, waited: 0 }, ...fault };
}
