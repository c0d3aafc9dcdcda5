/** Records the history of a test on a cluster that lasts for one run. */
import { recordConfined } from './confined-record.ts';
import { chooseConfinement } from './confinement.ts';
import { type RecordFiles, type RecordSettings, type Recorded, recordHere } from './record-here.ts';

/** Deploys the cluster, drives it, and stops it again. Without `files`, nothing is saved or logged. */
export async function record(settings: RecordSettings, files?: RecordFiles): Promise<Recorded> {
  const { test, environment } = settings;
  const confinement = chooseConfinement(test, environment);
  return confinement === 'process' && environment.confinedProcess !== undefined
    ? await recordConfined(environment.confinedProcess, settings, files)
    : await recordHere(settings, confinement === 'cluster', files);
}
