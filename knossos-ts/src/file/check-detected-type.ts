/** Checks consistency models for the events of a file, whose data type may have to be detected first. */
import { checkModels } from '../consistency/check-models.ts';
import { isRead } from '../consistency/convergence/final-values.ts';
import { indexedFunctions } from '../consistency/index/normalize-results.ts';
import type { ModelsOptions } from '../consistency/options.ts';
import { overallVerdict, type ModelsAnalysis } from '../consistency/verdict.ts';
import { canonicalName, type DataTypeName, renamer, vocabularies } from '../data-types/function-names.ts';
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
  recorded: readonly HistoryEvent[],
  options: ModelsOptions,
): Promise<ModelsAnalysis & { readonly detectedType?: DataTypeName }> {
  const events = withNamesOf(options.dataType ?? 'key-value', recorded);
  if (options.dataType !== undefined) return checkModels(events, options);
  if (!events.some(needsDataType)) return doubtRegister(await checkModels(events, options), events, options);
  const ofClients = recorded.filter(isOfClient);
  const { model, fit } = detect(ofClients).detection;
  const dataType = model === 'eventual-counter' ? 'counter' : model === 'eventual-set' ? 'set' : model;
  if (fit === 'partial' || isInvariant(dataType) || initialProblem(dataType, options.initial ?? null) !== undefined)
    return checkModels(events, options);
  const checked = await checkModels(withNamesOf(dataType, recorded), { ...options, dataType });
  // The check of eventual consistency does not depend on the variant of the data type.
  const usesType = checked.verdicts.size > 0 || checked.levels !== undefined;
  const analysis = usesType ? { ...checked, detectedType: dataType } : checked;
  if ((dataType === 'counter' || dataType === 'set') && !ofClients.some((one) => isUnclear(one, dataType)))
    return analysis;
  const meaning = dataType === 'counter' ? ', whose add returns the new count or nothing,' : '';
  const doubted = downgradeViolatedModels(
    analysis,
    `The data type ${dataType}${meaning} was detected automatically; to enforce it, add --model ${dataType}`,
  );
  return analysis.eventual === undefined ? doubted : { ...doubted, eventual: analysis.eventual };
}

/** Replaces the aliases of the data type's functions. A name such as `final-read` becomes the flag that it stands for. */
function withNamesOf(dataType: DataTypeName, events: readonly HistoryEvent[]): readonly HistoryEvent[] {
  const rename = renamer(vocabularies[dataType]);
  return events.map((event) => {
    const renamed = isOfClient(event) ? rename(event) : event;
    return renamed !== event && event.type === 'invoke' && isRead(event.f) && event.f !== 'read'
      ? { ...renamed, final: true }
      : renamed;
  });
}

function detect(ofClients: readonly HistoryEvent[]): ModelDetector {
  const detector = new ModelDetector();
  for (const event of ofClients) detector.add(event);
  return detector;
}

/** Downgrades the violations of a register whose reads seem to be recorded in another form than its writes. */
function doubtRegister(
  analysis: ModelsAnalysis,
  events: readonly HistoryEvent[],
  { initial }: ModelsOptions,
): ModelsAnalysis {
  if (overallVerdict(analysis) !== false) return analysis;
  const { detection, usages } = detect(events.filter(isOfClient));
  const advice = 'to take the values as they are, add --model cas-register';
  if (detection.model === 'cas-register' && detection.fit === 'partial')
    return downgradeViolatedModels(analysis, `The reads return collections, which no operation wrote; ${advice}`);
  const { verdicts, eventual } = analysis;
  const values = [
    ...[...verdicts.values()].flatMap((one) =>
      one.valid === false ? one.counterexample.operations.map(({ output }) => output) : [],
    ),
    ...(eventual?.valid === false ? eventual.held.map(({ value }) => value) : []),
  ];
  const mayMeanMissing = usages.emptyString !== 'value' || detection.model === 'append-string';
  if (!mayMeanMissing || initial === '' || !values.includes('')) return analysis;
  return downgradeViolatedModels(
    analysis,
    `An empty string may stand for a missing key, which should be recorded as null; ${advice}`,
  );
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
