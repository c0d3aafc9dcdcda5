/** Rejects the flags that need real nodes, for the commands that only run in simulation. */
import { UsageError } from '../../core/errors.ts';
import { unknownName } from '../../core/suggest.ts';
import { type FlagValues, readString } from '../flag-values.ts';
import { programName } from '../program.ts';
import { environmentNames } from './environments.ts';

/**
 * `given` holds the flags as the user typed them.
 * @throws UsageError if `--env` asks for real nodes.
 */
export function requireSimulation(given: FlagValues): void {
  const environment = readString(given, 'env') ?? 'sim';
  if (!environmentNames.some((known) => known === environment)) throw unknownName('environment', environment, ['sim']);
  if (environment !== 'sim')
    throw new UsageError(
      `This command runs only in simulation. Remove --env, or test real nodes with: ${programName()} test --env ${environment}`,
    );
}
