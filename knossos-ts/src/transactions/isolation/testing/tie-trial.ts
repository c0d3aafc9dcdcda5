/**
 * Checks the isolation levels of a tiny history with tied timestamps. The verdicts must agree with brute force and with
 * the linearizability verdict.
 */
import { checkModelsSync } from '../../../consistency/check-models.ts';
import { pick, type Random } from '../../../testing/seeded.ts';
import { isolationLevels } from '../../levels.ts';
import { isAllowed } from './level-trial.ts';
import { tinyHistory, withTies } from './tiny-histories.ts';

/** Returns a label that states whether the ties changed the verdict. @throws Error when the verdicts disagree. */
export function tryTiedLevels(random: Random): string {
  const shape = pick(random, ['list', 'register'] as const);
  const history = withTies(tinyHistory(random, shape), random);
  const { verdicts, transactions } = checkModelsSync(history.events, { models: 'all' });
  const { levels, anomalies } = transactions!.isolation!;
  const fail = (what: string): never => {
    throw new Error([what, ...history.events.map((event) => JSON.stringify(event))].join('\n'));
  };
  for (const level of isolationLevels) {
    const expected = isAllowed(level, history, shape, { anomalies });
    if (expected !== undefined && levels.get(level) !== expected) fail(`${level} should be ${expected}`);
  }
  for (const { anomaly, verified } of anomalies) if (!verified) fail(`${anomaly} could not be verified`);
  const strict = levels.get('strict-serializable');
  if (verdicts.get('linearizable')?.valid !== strict) fail(`linearizable should be ${strict}`);
  const ordered = checkModelsSync(history.events, { models: ['linearizable'], ties: 'ordered' });
  return ordered.verdicts.get('linearizable')?.valid === strict ? 'same without ties' : 'valid only with ties';
}
