/**
 * Writes random histories in the formats of other tools, reads them back, and compares the verdicts with brute force.
 */
import { checkSync } from '../check-history.ts';
import { dataTypes } from '../data-types/catalogue.ts';
import { hasLegalOrder } from '../explain/brute-force.ts';
import { writeEdn } from '../formats/edn/edn-values.ts';
import { asJepsen, withInvocations } from '../formats/events/jepsen-output.ts';
import { readHistory } from '../formats/read-history.ts';
import { formatHistory } from '../formats/catalogue.ts';
import type { HistoryEvent, Operation } from '../history/operation.ts';
import { isolationLevels, levelAt, rankOf } from '../transactions/levels.ts';
import { isAllowed } from '../transactions/isolation/testing/level-trial.ts';
import { tinyHistory, type Shape, type TinyHistory } from '../transactions/isolation/testing/tiny-histories.ts';
import { toEvents } from './to-events.ts';
import { must } from './legal-order.ts';
import { randomHistory } from './random-history.ts';
import { pick, type Random } from './seeded.ts';

const shuffled = <T>(random: Random, items: readonly T[]): T[] =>
  items
    .map((item) => ({ item, rank: random() }))
    .toSorted((one, other) => one.rank - other.rank)
    .map(({ item }) => item);

/**
 * Tests one random register history in each notation. Returns one label per notation, consisting of its name and the
 * verdict.
 */
export function tryRecords(random: Random): readonly string[] {
  const { initial, operations } = randomHistory('cas-register', random);
  const legal = hasLegalOrder(dataTypes['cas-register'](initial), operations);
  // At equal times, put calls before returns. The operations then overlap in line order, just as they do by timestamp.
  const events = toEvents(operations)
    .toSorted((one, other) => one.time - other.time || Number(other.type === 'invoke') - Number(one.type === 'invoke'))
    .map((event, index) => ({ ...event, index }));
  const texts = {
    table: formatTable(shuffled(random, operations), random),
    porcupine: formatPorcupine(shuffled(random, operations), random),
    log: formatLog(events),
    'no times': [...formatHistory(events, 'edn')].join('\n').replaceAll(/:time \d+/g, ':time -1'),
  };
  return Object.entries(texts).flatMap(([notation, text]) => {
    if (text === undefined) return [];
    const { valid } = checkSync(readHistory(text, { independent: false }), { model: 'cas-register', initial }).verdict;
    must(valid === legal, () => `brute force returned ${legal}, but the verdict for this text is ${valid}:\n${text}`);
    return [`${notation} ${legal}`];
  });
}

/**
 * Formats operations as a table. Client names are reused at random, so a client's operations may overlap or follow a
 * timeout.
 */
function formatTable(operations: readonly Operation[], random: Random): string {
  const statuses = { ok: 'OK', fail: 'aborted', info: 'timeout' };
  const rows = operations.map(({ f, input, output, type, called, returned }) => [
    pick(random, ['alice', 'bob', '0', '1']),
    f.toUpperCase(),
    f === 'read' ? '' : JSON.stringify(input),
    output === null ? '' : JSON.stringify(output),
    `${called}.5`,
    type === 'info' ? pick(random, ['', '-1', `${called + 1}`]) : `${returned}.5`,
    statuses[type],
  ]);
  const separator = pick(random, [',', ';', '\t']);
  return [['Client', 'Op', 'Value', 'Result', 'Start (ms)', 'End (ms)', 'Status'], ...rows]
    .map((cells) => cells.map((cell) => `"${cell.replaceAll('"', '""')}"`).join(separator))
    .join(pick(random, ['\n', '\r\n']));
}

function formatPorcupine(operations: readonly Operation[], random: Random): string {
  const records = operations
    .filter(({ type }) => type !== 'fail')
    .map(({ f, input, output, type, called, returned }) => ({
      ClientId: pick(random, [0, 1, 2]),
      Input: { Op: f, Value: input },
      Call: called,
      Output: { Value: output, Unknown: type === 'info' },
      Return: type === 'info' ? 2 ** 63 : returned,
    }));
  return JSON.stringify(records, undefined, pick(random, [0, 2]));
}

/** Formats events as a Jepsen log. Returns undefined if the log cannot represent a result. */
function formatLog(events: readonly HistoryEvent[]): string | undefined {
  let text = '';
  for (const [event, invocation] of withInvocations(events)) {
    const { type, f, value, error, result } = asJepsen(event, invocation);
    if (result !== undefined || (error !== undefined && writeEdn(error).includes('{'))) return undefined;
    const fields = [
      event.process,
      `:${type}`,
      `:${f}`,
      writeEdn(value),
      ...(error === undefined ? [] : [writeEdn(error)]),
    ];
    text += `09:00:01.389 [jepsen worker] INFO  jepsen.print - ${fields.join('\t')}\n`;
  }
  return text;
}

/**
 * Saves one random transactional history without real-time information, reads it back, and checks the verdict for each
 * isolation level.
 */
export function tryUntimed(random: Random): readonly string[] {
  const shape = pick<Shape>(random, ['list', 'register']);
  const history = tinyHistory(random, shape);
  const bySession = (events: readonly HistoryEvent[]): readonly HistoryEvent[] =>
    events.toSorted((one, other) => Number(one.process) - Number(other.process));
  const events = random() < 0.5 ? history.events : bySession(history.events);
  const completions = events
    .filter(({ type }) => type !== 'invoke')
    .map(({ process, type, f, value }) => ({ process, type, f, value }));
  const fitsPlume = shape === 'register' && events.every(({ type }) => type !== 'info');
  const texts = {
    edn: completions.map((one) => writeEdn(one).replaceAll(/"(\w+)"/g, ':$1')).join('\n'),
    json: JSON.stringify(completions),
    plume: fitsPlume && events.some(({ type }) => type === 'ok') ? [...formatHistory(events, 'plume')].join('\n') : '',
  };
  return Object.entries(texts).flatMap(([notation, text]) => {
    if (text === '') return [];
    const serializable = compareLevels(text, history, shape, pick(random, ['concurrent', 'ordered'] as const));
    return [`${notation} ${serializable}`];
  });
}

/** Compares the isolation levels of the parsed text with brute force. Returns the verdict for serializability. */
function compareLevels(text: string, history: TinyHistory, shape: Shape, ties: 'concurrent' | 'ordered'): string {
  const reading = readHistory(text);
  const events = [...reading];
  const options = { initial: reading.initial ?? null, ties };
  const { transactions, verdicts } = checkSync(events, { models: 'all', ...options });
  const { levels, anomalies } = transactions!.isolation!;
  const direct = anomalies.filter(({ anomaly, cycle }) => anomaly !== 'no-order' && cycle.length === 0);
  for (const level of isolationLevels) {
    const { form, base } = rankOf.get(level)!;
    const allowed = isAllowed(levelAt({ form: Math.min(form, 1), base }), history, shape, { anomalies: direct });
    // The history has no real time, so the `strong-` form of a level (form 2) is derived from its `strong-session-`
    // form. If the session form is violated, so is the strong form, because real-time order includes session order. If
    // the session form holds, the strong form is unknown.
    const expected = form === 2 && allowed === true ? 'unknown' : allowed;
    const found = levels.get(level);
    must(expected === undefined || found === expected, () => `${level} is ${expected}, found ${found}:\n${text}`);
  }
  const { verdict } = checkSync(events, { model: shape === 'list' ? 'list-append' : 'key-value', ...options });
  const strict = levels.get('strict-serializable');
  for (const valid of [verdicts.get('linearizable')?.valid, verdict.valid])
    must(valid === 'unknown' || valid === strict, () => `linearizable is ${valid}, expected ${strict}:\n${text}`);
  const serializable = levels.get('serializable');
  must(serializable !== false || verdict.valid === false, () => `not serializable, but ${verdict.valid}:\n${text}`);
  return String(serializable);
}
