/** Rejects the flags that need real nodes, for the commands that only run in simulation. */
import { UsageError } from '../../core/errors.ts';
import { unknownName } from '../../core/suggest.ts';
import type { Catalogue } from '../../harness/plan/catalogue.ts';
import { quote } from '../../harness/plan/command.ts';
import { type FlagValues, readString } from '../flag-values.ts';
import { programName } from '../program.ts';
import { environmentNames } from './environments.ts';

/**
 * `given` holds the flags as the user typed them, and `name` is the system that they select.
 * @throws UsageError if `--env` asks for real nodes, or if the system is a store.
 */
export function requireSimulatable(given: FlagValues, name: string | undefined, systems: Catalogue['systems']): void {
  const environment = readString(given, 'env') ?? 'sim';
  if (!environmentNames.some((known) => known === environment)) throw unknownName('environment', environment, ['sim']);
  if (environment !== 'sim')
    throw new UsageError(
      `This command runs only in simulation. Remove --env, or test real nodes with: ${programName()} test --env ${environment}`,
    );
  if (name === undefined || systems[name]?.kind !== 'service') return;
  const file = readString(given, 'config');
  const system = quote(readString(given, 'system') ?? name);
  const command = `${programName()} test --system ${system}${file === undefined ? '' : ` --config ${quote(file)}`}`;
  throw new UsageError(`${name} is a store, which cannot be simulated. Test it with: ${command}`);
}
