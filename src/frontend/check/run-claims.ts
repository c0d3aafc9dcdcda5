/** Notices when the history of a saved run is checked against another model than the run claims. */
import { basename, dirname } from 'node:path';
import { type CheckResult, dataTypeNames, standardModelName } from 'knossos-ts';
import { ignoreErrors } from '../../core/errors.ts';
import { readReport } from '../../run/results/read-report.ts';
import { peekPlan } from '../../run/results/stored-plan.ts';

/** Returns a note if `path` is the history of a run, and the analysis left out a model that the run claims. */
export function describeUncheckedClaims(path: string, analysis: CheckResult['analysis']): string | undefined {
  if (!['history.jsonl', 'history.edn'].includes(basename(path))) return undefined;
  const checked = listChecked(analysis);
  const unchecked = readClaims(dirname(path)).filter((model) => !checked.includes(standardModelName(model)));
  if (unchecked.length === 0) return undefined;
  return `Note: this history belongs to a run that claims ${unchecked.join(' and ')}, which was not checked. To check that, use --claim ${unchecked[0]}, or pass the run's folder.`;
}

function listChecked(analysis: CheckResult['analysis']): readonly string[] {
  if (!('model' in analysis)) {
    const { verdicts, levels = analysis.transactions?.isolation?.levels, eventual } = analysis;
    return [...verdicts.keys(), ...(levels?.keys() ?? []), ...(eventual === undefined ? [] : ['eventual'])];
  }
  const { model } = analysis;
  if (model === 'eventual-set' || model === 'eventual-counter') return ['eventual'];
  return dataTypeNames.some((name) => name === model) ? [model, 'linearizable', 'strict-serializable'] : [model];
}

/** Returns no claims if the files are missing or belong to another tool. Only the report lists a system's own claims. */
function readClaims(folder: string): readonly string[] {
  const claims = ignoreErrors(() => readReport(folder))?.models.flatMap(({ model, claimed }) => (claimed ? model : []));
  return claims ?? [peekPlan(folder)?.claim ?? []].flat();
}
