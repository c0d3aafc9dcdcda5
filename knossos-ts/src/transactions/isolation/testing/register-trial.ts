/** Compares the isolation checker with brute force on one tiny register history. */
import { checkSync } from '../../../check/check.ts';
import type { Random } from '../../../testing/seeded.ts';
import { isolationLevels, isSerializable } from '../../levels.ts';
import { checkTransactions } from '../../check-transactions.ts';
import { isAllowed } from './level-trial.ts';
import { tinyHistory } from './tiny-histories.ts';

/** Returns the weakest level that is ruled out, or `valid`. @throws Error when the check and brute force disagree. */
export function tryRegisterLevels(random: Random): string {
  const history = tinyHistory(random, 'register');
  const { levels, anomalies, breaks } = checkTransactions(history.events).isolation!;
  const fail = (what: string): never => {
    const lines = history.events.map(
      ({ index, process, type, value }) => `${index} p${process} ${type} ${JSON.stringify(value)}`,
    );
    const found = anomalies.map((one) => JSON.stringify({ ...one, operations: one.operations.map(({ id }) => id) }));
    throw new Error([what, ...lines, ...found].join('\n'));
  };
  const direct = anomalies.filter(({ anomaly, cycle }) => anomaly !== 'no-order' && cycle.length === 0);
  for (const level of isolationLevels) {
    const expected = isAllowed(level, history, 'register', { anomalies: direct });
    const found = levels.get(level);
    if (expected !== undefined && found !== expected) fail(`${level} is ${expected}, found ${found}`);
  }
  for (const { anomaly, verified } of anomalies) if (!verified) fail(`${anomaly} could not be verified`);
  for (const { anomaly, level, cycle } of anomalies)
    if (cycle.length > 0 && isSerializable(level) !== anomaly.startsWith('G2-item')) fail(`${anomaly} for ${level}`);
  const { verdict } = checkSync(history.events, { model: 'key-value', ties: 'ordered' });
  if (verdict.valid !== levels.get('strict-serializable')) fail(`check returns ${verdict.valid}`);
  const { anomaly: named, sentence } = verdict.valid === false ? verdict.counterexample : { sentence: undefined };
  if (sentence !== undefined && (named === undefined || levels.get(named.level) !== false))
    fail(`check names ${JSON.stringify(named)}: ${sentence}`);
  if (breaks.length > 0 && anomalies.length === 0) fail('nothing explains the violation');
  return isolationLevels.findLast((level) => levels.get(level) === false) ?? 'valid';
}
