/** Rejects the flags that need real nodes, for the commands that only run in simulation. */
import { UsageError } from '../core/errors.ts';
import { quote } from '../harness/plan/command.ts';
import { catalogue } from './catalogue.ts';
import { configured } from './configuration.ts';
import { type Texts, textOf } from './flags.ts';
import { programName } from './program.ts';
import { unknownName } from '../core/suggest.ts';
import { environmentNames } from './environments.ts';

/** @throws UsageError if `--env` asks for real nodes, or if `--system` names a store or its file. */
export async function refuseOwnStore({ system, config, env }: Texts): Promise<void> {
  const environment = textOf({ env }, 'env') ?? 'sim';
  if (!environmentNames.some((known) => known === environment)) throw unknownName('environment', environment, ['sim']);
  if (environment !== 'sim')
    throw new UsageError(
      `This command runs only in simulation. Remove --env, or test real nodes with: ${programName()} test --env ${environment}`,
    );
  const name = textOf({ system }, 'system');
  if (name === undefined || Object.hasOwn(catalogue.systems, name)) return;
  const { catalogue: all, flags } = await configured({ system, config }, catalogue);
  const store = textOf(flags, 'system') ?? name;
  if (!Object.hasOwn(all.systems, store)) return;
  const file = textOf({ config }, 'config');
  const command = `${programName()} test --system ${quote(name)}${file === undefined ? '' : ` --config ${quote(file)}`}`;
  throw new UsageError(`${store} is a separate program, which cannot be simulated. Test it with: ${command}`);
}
