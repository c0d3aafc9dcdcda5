/** Compares the check of ties with brute force. KNOSSOS_SEED reproduces a run. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkSync } from '../check/check.ts';
import { checkFile } from '../file/check-file.ts';
import { formatJsonLine } from '../formats/json/json-lines.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { checkModelsSync } from '../consistency/check-models.ts';
import { consistencyModels, weakerThan } from '../consistency/models.ts';
import { must } from './legal-order.ts';
import { below, seeded, type Random } from './seeded.ts';
import { tiedHistory, tryTies } from './tied-history.ts';
import { isLargeSample, sampleSize } from './sample-size.ts';

const runs = sampleSize(500, 1_000, 10_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);

test(`a check with ties and brute force agree on ${runs} small histories (seed ${seed})`, () => {
  const counts = new Map<string, number>();
  for (let run = 0; run < runs; run++) {
    const outcome = tryTies(seeded(seed + run));
    counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
  }
  console.log(counts);
  for (const outcome of ['legal', 'illegal', 'legal by ties']) {
    expect(counts.get(outcome) ?? 0).toBeGreaterThan(runs / 1_000);
  }
});

/** Reads and writes of several keys, some of them wrong, with many ties and with times that go back. */
function manyKeys(random: Random, back: number): HistoryEvent[] {
  const values = Array.from({ length: 8 }, () => 0);
  const events: HistoryEvent[] = [];
  let time = 0;
  const emit = (process: number, type: 'invoke' | 'ok', f: string, key: number, value: number | null): void => {
    time += random() < 0.6 ? 0 : random() < back ? -1 : 1;
    events.push({ index: events.length, time, process, type, f, key, value });
  };
  for (let round = 1; round <= 150; round++) {
    const key = below(random, 8);
    const isRead = random() < 0.5;
    const isLate = random() < 0.02;
    emit(key, 'invoke', isRead ? 'read' : 'write', key, isRead ? null : round);
    const old = values[key] as number;
    if (!isRead) values[key] = round;
    // A read of the previous value is legal only if a tie allows it.
    if (!isRead && isLate) {
      emit(20 + key, 'invoke', 'read', key, null);
      emit(key, 'ok', 'write', key, null);
      const other = (key + 1) % 8;
      emit(60 + other, 'invoke', 'read', other, null);
      emit(60 + other, 'ok', 'read', other, values[other] as number);
      emit(40 + key, 'invoke', 'read', key, null);
      emit(40 + key, 'ok', 'read', key, old);
      emit(20 + key, 'ok', 'read', key, round);
    } else emit(key, 'ok', isRead ? 'read' : 'write', key, isRead ? old : null);
  }
  return events;
}

test(`checking a file in parts gives the same verdicts as checking it whole, including ties (seed ${seed})`, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ties-'));
  const seen = new Set<string>();
  const hasBothCases = (): boolean => seen.has('true false') && seen.has('false false');
  try {
    // A small sample may lack one of the cases that matter.
    for (let run = 0; run < sampleSize(10, 30, 60) || (!hasBothCases() && run < 200); run++) {
      const events = manyKeys(seeded(seed + run), run % 2 === 0 ? 0 : 0.4);
      const path = join(folder, `${run}.jsonl`);
      writeFileSync(path, events.map((event) => `${formatJsonLine(event)}\n`).join(''));
      const options = { model: 'register', initial: 0, workers: 0 } as const;
      const whole = await checkFile(path, options);
      const parted = await checkFile(path, { ...options, bytesAtOnce: 6_000 });
      expect(parted.parts).toBeGreaterThan(1);
      const verdictsOf = ({ keys, tied }: typeof whole) => [tied, keys.map(({ key, verdict }) => [key, verdict.valid])];
      expect(verdictsOf(parted)).toEqual(verdictsOf(whole));
      const ordered = checkSync(events, { ...options, ties: 'ordered' }).verdict.valid;
      seen.add(`${whole.verdict.valid} ${ordered}`);
    }
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
  expect(hasBothCases()).toBe(true);
});

test(`a history that is linearizable with ties satisfies all weaker models (seed ${seed})`, () => {
  let onlyByTies = 0;
  for (let run = 0; run < sampleSize(300, 1_000, 10_000); run++) {
    const { events, initial } = tiedHistory(seeded(seed + run), ['cas-register']);
    const { verdicts } = checkModelsSync(events, { models: consistencyModels, initial });
    for (const model of consistencyModels.filter((one) => verdicts.get(one)?.valid === true)) {
      for (const weaker of weakerThan(model))
        must(verdicts.get(weaker)?.valid === true, () => `${model}, not ${weaker}`);
    }
    const linearizable = verdicts.get('linearizable')?.valid;
    const options = { model: 'cas-register', initial } as const;
    const ordered = checkSync(events, { ...options, ties: 'ordered' });
    const concurrent = checkSync(events, options);
    must(
      linearizable !== true || concurrent.verdict.valid === true,
      () => 'reported linearizable, but the check with concurrent ties disagrees',
    );
    must(
      ordered.verdict.valid !== true || linearizable === true,
      () => 'valid with ordered ties, but not reported linearizable',
    );
    must(
      concurrent.verdict.valid !== false || linearizable === false,
      () => 'invalid with concurrent ties, but not reported as a violation',
    );
    if (linearizable === true && ordered.verdict.valid === false) onlyByTies++;
  }
  console.log({ onlyByTies });
  expect(onlyByTies).toBeGreaterThan(isLargeSample ? 0 : -1);
});
