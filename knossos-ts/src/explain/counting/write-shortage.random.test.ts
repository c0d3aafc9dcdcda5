import { expect, test } from 'vitest';
import { checkSync } from '../../check/check.ts';
import { registerDataType } from '../../data-types/register.ts';
import { pairWithTies } from '../../intake/pair-operations.ts';
import { randomHistory, type Drawn } from '../../testing/random-history.ts';
import { runToCompletion } from '../../testing/run-to-completion.ts';
import { sampleSize } from '../../testing/sample-size.ts';
import { below, pick, seeded, type Random } from '../../testing/seeded.ts';
import { splitBrain } from '../../testing/split-brain.ts';
import { hasLegalOrder } from '../brute-force.ts';
import { explainShortage } from './counterexample.ts';
import { findShortage } from './write-shortage.ts';

const runs = sampleSize(4_000, 20_000, 1_000_000);
const firstSeed = Number(process.env['KNOSSOS_SEED'] ?? 1);
const timeout = 1_800_000;

/** Draws a history with repeated values, indeterminate operations and ties. Half of them are split brains. */
function draw(random: Random): Drawn {
  if (random() < 0.5) return randomHistory(pick(random, ['cas-register', 'put-if-absent'] as const), random);
  const before = 3 + below(random, 4);
  const after = 8 + below(random, 12);
  const clients = 2 + below(random, 2);
  const load = { before, after, clients, values: 2 + below(random, 2), info: 0.7, updates: 0.15 };
  let time = 0;
  const events = splitBrain(random, load).map((event) => ({ ...event, time: (time += Number(random() < 0.9)) }));
  return { initial: null, operations: pairWithTies(events, 'concurrent').operations };
}

test('brute force and the verifier confirm every shortage', { timeout }, async ({ annotate }) => {
  const counts = { illegal: 0, shortages: 0, withWriters: 0 };
  for (let seed = firstSeed; seed < firstSeed + runs; seed++) {
    const { initial, operations } = draw(seeded(seed));
    const dataType = registerDataType('register', initial, ['read', 'write', 'delete', 'cas', 'insert']);
    const isLegal = hasLegalOrder(dataType, operations);
    counts.illegal += Number(!isLegal);
    const found = runToCompletion(findShortage(operations));
    if (found === undefined) continue;
    const { verified, operations: shown } = explainShortage(dataType, null, found, operations);
    if (isLegal || !verified || hasLegalOrder(dataType, shown)) throw new Error(`Seed ${seed}: the shortage is wrong`);
    counts.shortages++;
    counts.withWriters += Number(found.writers.length > 0);
  }
  await annotate(JSON.stringify({ runs, ...counts }));
  expect(counts.withWriters).toBeGreaterThan(runs / 200);
});

test.for([
  { clients: 10, updates: 0.05 },
  { clients: 30, updates: 0 },
])('a split brain with timeouts and $clients clients is refuted', { timeout }, (load) => {
  const history = splitBrain(seeded(1), { ...load, before: 2_000, after: 2_000, values: 5, info: 0.1 });

  const { verdict } = checkSync(history, { model: 'cas-register' });

  expect(verdict).toMatchObject({ valid: false, counterexample: { verified: true, shortage: {} } });
});
