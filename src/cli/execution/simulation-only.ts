/** Rejects the flags that need real nodes, for the commands that only run in simulation. */
import { UsageError } from '../../core/errors.ts';
import { quote } from '../../harness/plan/command.ts';
import { catalogue } from '../catalogue.ts';
import { configure } from '../configuration.ts';
import { type FlagValues, readString } from '../flag-values.ts';
import { programName } from '../program.ts';
import { unknownName } from '../../core/suggest.ts';
import { environmentNames } from './environments.ts';

/** @throws UsageError if `--env` asks for real nodes, or if `--system` names a store or its file. */
export async function requireSimulatable({ system, config, env }: FlagValues): Promise<void> {
  const environment = readString({ env }, 'env') ?? 'sim';
  if (!environmentNames.some((known) => known === environment)) throw unknownName('environment', environment, ['sim']);
  if (environment !== 'sim')
    throw new UsageError(
      `This command runs only in simulation. Remove --env, or test real nodes with: ${programName()} test --env ${environment}`,
    );
  const name = readString({ system }, 'system');
  if (name === undefined || Object.hasOwn(catalogue.systems, name)) return;
  const { catalogue: all, flags } = await configure({ system, config }, catalogue);
  const store = readString(flags, 'system') ?? name;
  if (!Object.hasOwn(all.systems, store)) return;
  const file = readString({ config }, 'config');
  const command = `${programName()} test --system ${quote(name)}${file === undefined ? '' : ` --config ${quote(file)}`}`;
  throw new UsageError(`${store} is a separate program and cannot be simulated. Test it with: ${command}`);
}
