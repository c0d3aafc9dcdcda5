/** Upgrades a results.json of format 1. */
import type { RunReport } from '../report/run-report.ts';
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
    identity: file['identity'] ?? parseIdentity(report),
    incidents: file['incidents'] ?? deriveIncidents(report),
  };
}
