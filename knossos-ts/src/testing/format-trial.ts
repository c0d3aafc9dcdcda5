/** Checks that writing a history in a format and reading it back does not change the verdict. */
import { checkSync } from '../check-history.ts';
import { dataTypeNames, type DataTypeName } from '../data-types/catalogue.ts';
import { formatNames, formatHistory } from '../formats/catalogue.ts';
import type { FormatName } from '../formats/format.ts';
import { readHistory } from '../formats/read-history.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { toEvents } from './to-events.ts';
import { must } from './legal-order.ts';
import { randomHistory } from './random-history.ts';
import { pick, type Random } from './seeded.ts';

/**
 * For each format without timestamps, a test for whether the format can represent an event. Plume supports only
 * transactions, so `tryUntimed` tests it instead.
 */
const representable: { readonly [name in FormatName]?: (event: HistoryEvent, dataType: DataTypeName) => boolean } = {
  plume: () => false,
  'porcupine-kv': (_, dataType) => dataType === 'append-string',
  'porcupine-jepsen': ({ f, value }, dataType) =>
    (dataType === 'register' || dataType === 'cas-register') &&
    f !== 'delete' &&
    !(typeof value === 'object' && value !== null && 'current' in value),
};

/** Tests one random history in every format. Returns the verdict for each format that can represent it. */
export function tryFormats(random: Random): readonly string[] {
  const dataType = pick(random, dataTypeNames);
  const { initial, operations } = randomHistory(dataType, random);
  const events = toEvents(operations);
  return formatNames.flatMap((format) => {
    const canRepresent = representable[format];
    if (canRepresent !== undefined && !events.every((event) => canRepresent(event, dataType))) return [];
    // These formats have no timestamps, so the line order determines the order in time.
    const given = canRepresent === undefined ? events : events.map((event, index) => ({ ...event, time: index }));
    const before = checkSync(given, { model: dataType, initial }).verdict.valid;
    const text = `${[...formatHistory(given, format)].join('\n')}\n`;
    const independent = events.some(({ key }) => key !== null);
    const read = [...readHistory([text], { format, independent })];
    const after = checkSync(read, { model: dataType, initial }).verdict.valid;
    must(
      after === before,
      () => `the verdict of a ${dataType} history changed from ${before} to ${after} in ${format}:\n${text}`,
    );
    return [`${format} ${before}`];
  });
}
