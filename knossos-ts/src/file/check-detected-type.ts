/** Checks consistency models for the events of a file, whose data type may have to be detected first. */
import { checkModels } from '../consistency/check-models.ts';
import { indexedFunctions } from '../consistency/index/normalize-results.ts';
import type { ModelsOptions } from '../consistency/options.ts';
import type { ModelsAnalysis } from '../consistency/verdict.ts';
import { canonicalName, vocabularies } from '../data-types/function-names.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { initialProblem, isInvariant } from '../invariants/catalogue.ts';
import { downgradeViolatedModels } from './downgrade.ts';
import { ModelDetector } from './model-choice.ts';
import { isOfClient } from './variants.ts';

/**
 * A violation of a detected data type is certain only for a plain counter or set. The other data types have common
 * variants, such as reentrant locks and queues that deliver a message twice.
 */
export async function checkDetectedType(
  events: readonly HistoryEvent[],
  options: ModelsOptions,
): Promise<ModelsAnalysis> {
  if (options.dataType !== undefined || !events.some(needsDataType)) return checkModels(events, options);
  const [detector, ofClients] = [new ModelDetector(), events.filter(isOfClient)];
  for (const event of ofClients) detector.add(event);
  const { model, fit } = detector.detection;
  const dataType = model === 'eventual-counter' ? 'counter' : model === 'eventual-set' ? 'set' : model;
  if (fit === 'partial' || isInvariant(dataType) || initialProblem(dataType, options.initial ?? null) !== undefined)
    return checkModels(events, options);
  const analysis = await checkModels(events, { ...options, dataType });
  if ((dataType === 'counter' || dataType === 'set') && !ofClients.some((one) => isUnclear(one, dataType)))
    return analysis;
  const meaning = dataType === 'counter' ? ', whose add returns the new count or nothing,' : '';
  const doubted = downgradeViolatedModels(
    analysis,
    `The data type ${dataType}${meaning} was detected automatically; to enforce it, add --model ${dataType}`,
  );
  // The check of eventual consistency does not use the detected data type.
  return analysis.eventual === undefined ? doubted : { ...doubted, eventual: analysis.eventual };
}

const needsDataType = ({ process, f }: HistoryEvent): boolean =>
  !indexedFunctions.has(f) && f !== 'txn' && process !== 'nemesis';

/** Whether the event has the argument of a read, which may be a key, or a result that may be just an acknowledgment. */
function isUnclear({ type, f, value }: HistoryEvent, dataType: 'counter' | 'set'): boolean {
  if (value === null) return false;
  const name = canonicalName(f, vocabularies[dataType]);
  if (name === 'read') return type === 'invoke';
  return type === 'ok' && name !== 'contains' && (dataType === 'set' ? typeof value === 'boolean' : value !== true);
}
