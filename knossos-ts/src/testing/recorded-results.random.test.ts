/**
 * Histories keep their verdict in every format, even with results as other clients record them. KNOSSOS_SEED reproduces
 * a run.
 */
import { expect, test } from 'vitest';
import { checkSync } from '../check/check.ts';
import { readHistory } from '../formats/read-history.ts';
import { formatHistory } from '../formats/catalogue.ts';
import type { Operation, Value } from '../history/operation.ts';
import { isList } from '../history/value.ts';
import { dataTypeNames } from '../data-types/catalogue.ts';
import { toEvents } from './to-events.ts';
import { randomHistory } from './random-history.ts';
import { sampleSize } from './sample-size.ts';
import { pick, seeded, type Random } from './seeded.ts';

const runs = sampleSize(200, 300, 5_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);

const isDone = (output: Value, name: string): boolean | undefined =>
  typeof output === 'object' && output !== null && !isList(output) && output['current'] === undefined
    ? (output[name] as boolean)
    : undefined;

/** Returns the ways in which other clients might record the operation's result. */
function listResultEncodings({ f, input, output }: Operation): readonly Value[] {
  const done = f === 'cas' ? isDone(output, 'swapped') : f === 'insert' ? isDone(output, 'inserted') : undefined;
  if (done === true)
    return [output, true, input, ':ok', 'success', { success: true }, ...(f === 'insert' ? [null] : [])];
  if (done === false) return [output, false, ':fail', 'refused', { success: false }, { applied: false }];
  if (f === 'dequeue' && output === null) return [null, ':empty', 'empty', []];
  if ((f === 'read' || f === 'get') && output === null) return [null, ...(f === 'get' ? [':not-found'] : [])];
  if (f === 'acquire' && (output === null || output === true)) return [null, true, ':ok'];
  if (f === 'acquire' && output === false) return [false, ':fail', { acquired: false }];
  if (output !== null) return [output];
  if (['write', 'put', 'append', 'enqueue', 'delete'].includes(f))
    return [null, input, true, 17, ':ok', { version: 3 }];
  return f === 'add' || f === 'remove' ? [null, ...(typeof input === 'string' ? [input] : [])] : [null];
}

const recorded = (operation: Operation, random: Random): Operation =>
  operation.type === 'ok' ? { ...operation, output: pick(random, listResultEncodings(operation)) } : operation;

test.each(dataTypeNames)(
  `%s: ${runs} small histories keep their verdict in every notation, however results are recorded (seed ${seed})`,
  (dataType) => {
    const counts = { legal: 0, illegal: 0 };
    for (let run = 0; run < runs; run++) {
      const random = seeded(seed + run);
      const { initial, operations } = randomHistory(dataType, random);
      const ours = checkSync(toEvents(operations), { model: dataType, initial }).verdict.valid;
      const theirs = toEvents(operations.map((operation) => recorded(operation, random)));
      const notation = pick(random, ['jsonl', 'edn', 'json'] as const);
      const text = [...formatHistory(theirs, notation)].map((line) => `${line}\n`).join('');
      const { verdict } = checkSync(random() < 0.3 ? theirs : readHistory(text), { model: dataType, initial });
      counts[ours === true ? 'legal' : 'illegal']++;
      if (verdict.valid !== ours) {
        const found = verdict.valid === 'unknown' ? verdict.detail : verdict.valid;
        throw new Error(`Seed ${seed + run}: ${ours} became ${found}: ${JSON.stringify({ initial, theirs })}\n${text}`);
      }
    }
    expect(Math.min(counts.legal, counts.illegal)).toBeGreaterThan(runs / 20);
  },
);
