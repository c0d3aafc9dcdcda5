/** Plans a matrix: its axes, its cells, and the cells that this machine runs. */
import { traitsOf } from '../../core/environment-traits.ts';
import { formatTitle } from '../../../reports/rows/summary.ts';
import { type Definitions, listReadySystems } from '../../catalogue/configuration.ts';
import { UsageError } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import { type NemesisList, everything } from '../../core/options/nemesis-list.ts';
import type { Shard } from '../../report/run-summary.ts';
import { repeatCommand } from '../../run/plan/command.ts';
import { type PlanRequest, expand } from '../../run/plan/expand.ts';
import type { Test } from '../../run/plan/plan.ts';
import { belongsToShard } from '../../run/plan/shard.ts';
import { type EnvironmentChoice, rejectCustomProtocolOnRealNodes } from '../environments.ts';
import { programName } from '../installation.ts';
import { kindOf } from '../kinds/kind-of.ts';
import type { MatrixOptions } from '../options.ts';
import { identifyTest } from '../run-test.ts';
import { type Axes, type Cell, buildCells } from './cells.ts';

export function planCells(
  options: MatrixOptions,
  shared: Omit<PlanRequest, 'system'>,
  { catalogue, system = '', source }: Definitions,
  choice: EnvironmentChoice,
): readonly Cell[] {
  const systems = options.system ?? listReadySystems(catalogue);
  // By default, a node program gets only the faults that `--nemesis all` selects.
  const listNemeses = (): NemesisList =>
    source?.flag === 'bin'
      ? expand({ system, nemesis: [everything], seed: shared.seed }, choice, catalogue).plan.nemeses
      : Object.values(catalogue.nemeses).flatMap(({ name, variants, byNameOnly }) =>
          variants.length > 0 && byNameOnly !== true ? [name] : [],
        );
  const axes: Axes = {
    systems,
    sets: options.set ?? [{}],
    nemeses: options.nemesis ?? listNemeses().map((name) => [name]),
    hasDefaultNemeses: options.nemesis === undefined,
    workloads: options.workload ?? [],
    bug: locateBug(options),
  };
  const expandCell = (request: PlanRequest): Test => {
    rejectCustomProtocolOnRealNodes(catalogue.systems[request.system], choice.name);
    return expand(request, choice, catalogue);
  };
  return buildCells({ axes, shared, catalogue, expand: expandCell });
}

/** The system of `SYSTEM:BUG` may be omitted if the matrix has only one. */
function locateBug({ bug, system: [only, ...others] = [] }: MatrixOptions): Axes['bug'] {
  if (bug === undefined) return null;
  const [, system, name] = /^([^:]+):(.+)$/.exec(bug) ?? [];
  if (system !== undefined && name !== undefined) return { system, name };
  if (only !== undefined && others.length === 0 && !bug.includes(':')) return { system: only, name: bug };
  throw new UsageError(
    `--bug must include the system, for example raft:stale-read; got "${bug}". Run harness list to see all bugs.`,
  );
}

/** Returns the default number of seeds per cell. In simulation, the slowest kind of system determines it. */
export const countSeeds = (cells: readonly Cell[], { name }: EnvironmentChoice): number =>
  traitsOf(name).hasVirtualTime ? Math.min(...listTests(cells).map(({ system }) => kindOf(system).seeds.matrix)) : 1;

export const listTests = (cells: readonly (Cell | undefined)[]): readonly Test[] =>
  cells.flatMap((cell) => (cell?.kind === 'possible' ? [cell.test] : []));

export function cellTitle(cell: Cell): string {
  if (cell.kind === 'impossible') {
    return formatTitle({ ...cell.labels, workload: cell.labels.workload ?? 'register' });
  }
  return identifyTest(cell.test, repeatCommand(cell.test, programName())).title;
}

/**
 * Returns the indexes of the cells that belong to the shard. Cells that cannot run take no time, so they are
 * distributed separately to keep the shards balanced.
 */
export function ownCells(cells: readonly Cell[], shard: Shard | null): readonly number[] {
  const indexed = cells.map(({ kind }, index) => ({ kind, index }));
  const possible = indexed.filter(({ kind }) => kind === 'possible');
  if (shard === null) return indexed.map(({ index }) => index);
  if (shard.count > possible.length)
    throw new UsageError(
      `The matrix has only ${pluralize(possible.length, 'cell')} to run. Use at most ${pluralize(possible.length, 'shard')}.`,
    );
  const impossible = indexed.filter(({ kind }) => kind === 'impossible');
  return [possible, impossible]
    .flatMap((some) => some.filter((_, position) => belongsToShard(shard, position)))
    .map(({ index }) => index)
    .toSorted((one, other) => one - other);
}
