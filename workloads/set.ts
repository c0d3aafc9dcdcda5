/**
 * Grow-only sets, as in Jepsen's set-full test: clients add elements and read whole sets. Every acknowledged element
 * must be present at the end. Elements are unique per key, so a read shows exactly which adds it saw. The report counts
 * the elements that were lost, became visible late, or disappeared and came back.
 */
import { type Operation, type SetAnalysis, type Value, checkEventualSet, valueKey } from 'knossos-ts';
import { pluralize } from '../src/core/format.ts';
import type { Json } from '../src/core/json.ts';
import { changesAndReads } from '../src/generators/changes-and-reads.ts';
import { settledReads } from '../src/generators/settled-reads.ts';
import { callsWith, integerInput, noInput } from '../src/generators/inputs.ts';
import type { Workload, Settlement } from '../src/generators/workload.ts';
import type { OptionDefinition } from '../src/protocol/option-definition.ts';
import { countReaders } from './register.ts';
import { formatRatio, groupByKey, formatValue } from './remarks.ts';
import { recentKeys, rotationOptions } from './rotating-keys.ts';
import { type ElementHistory, traceElements } from './set-elements.ts';
import { mergeSettlements } from './settlement.ts';

const options: readonly OptionDefinition[] = [
  ...rotationOptions('set'),
  {
    name: 'read-fraction',
    summary: 'Fraction of the operations that are reads, not counting read-only clients. The rest are adds.',
    fallback: 0.3,
    range: [0, 0.95],
    fractions: true,
  },
];

const functions = ['add', 'elements'];

export const set: Workload = {
  name: 'set',
  summary: 'Adds elements to sets and reads whole sets. Every acknowledged element must be present at the end.',
  options,
  readOption: 'read-fraction',
  functions: () => functions,
  accepts: callsWith({ add: integerInput, elements: noInput }),
  decides: [
    { model: 'linearizable', dataModel: 'set', operations: functions },
    { model: 'eventual', dataModel: 'set', operations: functions },
  ],
  remarks: (history, _values, finalFrom = Infinity) => describeElements(analyzeSets(history, finalFrom).elements),
  settlement: (history, finalFrom) => checkConvergence(analyzeSets(history, finalFrom)),
  generator(plan) {
    const { values } = plan;
    return changesAndReads({
      keys: Number(values['keys']),
      operationsPerKey: Number(values['operations-per-key']),
      readFraction: Number(values['read-fraction']),
      readers: values['read-fraction'] === 0 ? 0 : countReaders(plan),
      read: 'elements',
      change: { f: 'add', input: (count) => count },
    });
  },
  hasRepeatableFinal: true,
  final: ({ values, convergesWithin }) =>
    settledReads({
      ...recentKeys(values),
      timeout: convergesWithin,
      f: 'elements',
      shows: (read, adds) => {
        const present = new Set(read as readonly Json[]);
        return adds.every(({ value }) => present.has(value));
      },
    }),
};

/**
 * The outcome for one element. An element is known once its add has been acknowledged or a read has returned it, and
 * every read that starts later should return it.
 *
 * - `lost`: missing from the final read of every node.
 * - `missing`: missing from the final reads of some nodes.
 * - `late`: present in the final reads, but missing from an earlier read that started after it was known.
 * - `reappeared`: like `late`, but a read had already returned it before it went missing.
 * - `invented`: returned by a read, although it cannot have been added.
 * - `unread`: no read started after it was known.
 */
type ElementStatus = 'present' | 'lost' | 'missing' | 'late' | 'reappeared' | 'invented' | 'unread';

interface Element {
  readonly key: Value;
  readonly value: Value;
  readonly status: ElementStatus;
}

interface Sets {
  readonly analyses: readonly SetAnalysis[];
  /** Every known element. */
  readonly elements: readonly Element[];
}

/** `finalFrom` is the history index at which the final reads started. */
function analyzeSets(history: readonly Operation[], finalFrom: number): Sets {
  const sets = [...groupByKey(history)].map(([key, own]) => ({ key, own, analysis: checkEventualSet(own, finalFrom) }));
  return {
    analyses: sets.map(({ analysis }) => analysis),
    elements: sets.flatMap(({ key, own, analysis }) => classifySet(key, own, analysis)),
  };
}

function classifySet(key: Value, operations: readonly Operation[], analysis: SetAnalysis): readonly Element[] {
  const adds = operations.filter(({ f }) => f === 'add');
  const reads = operations.filter(({ f, type }) => f === 'elements' && type === 'ok');
  const anomalies = new Map<unknown, ElementStatus>([
    ...analysis.missing.map(({ value, isLost }) => [valueKey(value), isLost ? 'lost' : 'missing'] as const),
    ...analysis.invented.map(({ value }) => [valueKey(value), 'invented'] as const),
  ]);
  const classify = ({ firstPresent, lastAbsent }: ElementHistory, since: number): ElementStatus => {
    if (lastAbsent === undefined || lastAbsent.called <= since)
      return (reads.at(-1)?.called ?? -1) > since ? 'present' : 'unread';
    return lastAbsent.called > (firstPresent?.returned ?? Infinity) ? 'reappeared' : 'late';
  };
  return traceElements(adds, reads).flatMap((element) => {
    const { value, known } = element;
    return known === undefined
      ? []
      : [{ key, value, status: anomalies.get(valueKey(value)) ?? classify(element, known.returned) }];
  });
}

function describeElements(elements: readonly Element[]): readonly string[] {
  const read = elements.filter(({ status }) => status !== 'unread');
  if (read.length === 0) return ['No set was read after an element had been added.'];
  const sentences = (Object.keys(descriptions) as (keyof typeof descriptions)[]).flatMap((status) => {
    const affected = read.filter((element) => element.status === status);
    return affected.length === 0 ? [] : [`${describeAnomaly(status, affected, read.length)}.`];
  });
  return sentences.length > 0
    ? sentences
    : [`Every known element appeared in all later reads of its set (${pluralize(read.length, 'element')}).`];
}

const descriptions = {
  lost: 'lost (absent from all final reads)',
  missing: 'missing from the final reads of some nodes',
  reappeared: 'read, then missing, then read again',
  late: 'added but not visible until later',
  invented: 'read but never added',
} as const;

function describeAnomaly(status: keyof typeof descriptions, affected: readonly Element[], total: number): string {
  const [first] = affected;
  const verb = affected.length === 1 ? 'was' : 'were';
  const example = first === undefined ? '' : `, for example ${formatValue(first.value)} in ${formatValue(first.key)}`;
  return `${formatRatio(affected.length, total, 'element')} ${verb} ${descriptions[status]}${example}`;
}

function checkConvergence({ analyses, elements }: Sets): Settlement {
  const read = elements.filter(({ status }) => status !== 'unread');
  const describe = ({ invented, missing }: SetAnalysis): string => {
    const status = invented.length > 0 ? 'invented' : missing.some(({ isLost }) => isLost) ? 'lost' : 'missing';
    return describeAnomaly(
      status,
      read.filter((element) => element.status === status),
      read.length,
    );
  };
  return mergeSettlements(
    analyses,
    describe,
    `every known element reached all nodes (${pluralize(read.length, 'element')})`,
  );
}
