/** Builds the cells of a matrix. Each combination of a system, an option set, a workload and nemeses is one plan. */
import { UnsupportedError, isUsageError } from '../../core/errors.ts';
import { type NemesisList, includesAll, namesNemesis, withoutVariant } from '../../core/options/nemesis-list.ts';
import { nodeNames } from '../../core/ids.ts';
import { unknownName } from '../../core/suggest.ts';
import type { Catalogue } from '../../run/plan/catalogue.ts';
import { areClaimsDecidable } from '../../run/plan/checkable-claims.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { systemOptionSets } from '../../run/plan/options.ts';
import { type Test, claimsOf, defaultNodeCount } from '../../run/plan/plan.ts';
import { type Settings, formatSettings } from '../../core/options/settings.ts';
import { maskSettings } from '../../run/plan/secret-options.ts';

export interface Axes {
  readonly systems: readonly string[];
  /** The option sets. `all` stands for the sets that `harness list --claims` shows. */
  readonly sets: readonly (Settings | 'all')[];
  /** The nemeses of each cell. */
  readonly nemeses: readonly NemesisList[];
  /**
   * Set if the user named no nemeses. A nemesis is then skipped for a system if its faults always exceed that system's
   * assumptions.
   */
  readonly hasDefaultNemeses?: boolean;
  /** If empty, each system uses its default workload. */
  readonly workloads: readonly string[];
  /** A bug to plant in the cells whose nemeses can expose it. */
  readonly bug: { readonly system: string; readonly name: string } | null;
}

/** The axis values that identify a cell before its plan is known. */
export interface CellLabels {
  readonly system: string;
  readonly bug: string | null;
  readonly set: string;
  /** Null for the default workload. */
  readonly workload: string | null;
  readonly nemesis: string;
}

export type Cell = { readonly labels: CellLabels } & (
  | { readonly kind: 'possible'; readonly request: PlanRequest; readonly test: Test }
  | { readonly kind: 'impossible'; readonly reason: string }
);

export interface CellPlan {
  readonly axes: Axes;
  /** The options that all cells share. */
  readonly shared: Omit<PlanRequest, 'system'>;
  readonly catalogue: Catalogue;
  /** Throws a UsageError if the request cannot be run. */
  readonly expand: (request: PlanRequest) => Test;
}

/**
 * Returns one cell per distinct plan, ordered by system, option set, workload and nemeses. A combination that cannot
 * run becomes a cell that states the reason. Throws a UsageError if an axis value is invalid in every cell that uses
 * it, since that is a mistake in the arguments.
 */
export function buildCells(plan: CellPlan): readonly Cell[] {
  const { axes, shared, catalogue } = plan;
  const planted = resolveBug(axes, catalogue);
  const tried = axes.systems.flatMap((system) =>
    axes.sets.flatMap((requested) =>
      expandOptionSets(requested, system, plan).flatMap((set) =>
        (axes.workloads.length === 0 ? [null] : axes.workloads).flatMap((workload) =>
          axes.nemeses.map((nemesis) => {
            const request: PlanRequest = {
              ...shared,
              system,
              bug: undefined,
              workload: workload ?? undefined,
              nemesis,
              set,
            };
            const bug = planted?.system === system && exposesBug(request, planted, plan) ? planted.name : undefined;
            const labels = {
              system,
              bug: bug ?? null,
              set: formatSettings(set)
                .map((setting) => maskSettings(setting, catalogue))
                .join(', '),
              workload,
              nemesis: nemesis.join(','),
            };
            return {
              ...planCell(labels, { ...request, bug }, plan),
              values: [system, requested, workload, nemesis],
            };
          }),
        ),
      ),
    ),
  );
  rejectInvalidValues(tried);
  if (planted !== null && !tried.some(({ labels }) => labels.bug !== null))
    throw new UnsupportedError(
      `The bug ${planted.name} of ${planted.system} needs a cell with ${planted.needs.join('+')} faults. ` +
        `Add --nemesis ${planted.needs.join('+')}, and include ${planted.system} in --system.`,
    );
  return deduplicate(tried.map(({ values: _values, error: _error, ...cell }) => cell));
}

/**
 * Keeps the first cell of each plan. Different arguments can yield the same plan, such as `all` and one of its option
 * sets.
 */
function deduplicate(cells: readonly Cell[]): readonly Cell[] {
  const first = new Map<string, Cell>();
  for (const cell of cells) {
    const key = JSON.stringify(
      cell.kind === 'impossible' ? cell.labels : { ...cell.test.plan, nemeses: cell.test.plan.nemeses.toSorted() },
    );
    if (!first.has(key)) first.set(key, cell);
  }
  return [...first.values()];
}

type Tried = Cell & { readonly error: Error | null; readonly values: readonly unknown[] };

function planCell(labels: CellLabels, request: PlanRequest, plan: CellPlan): Cell & { readonly error: Error | null } {
  try {
    rejectForeignOptions(request, plan);
    const { test, request: chosen } = withWorkload(request, plan);
    const reason = explainInconclusive(labels, test, plan.axes);
    if (reason !== null) return { kind: 'impossible', labels, reason, error: null };
    return { kind: 'possible', labels, request: chosen, test, error: null };
  } catch (error) {
    if (!isUsageError(error) && !(error instanceof UnsupportedError)) throw error;
    return { kind: 'impossible', labels, reason: error.message, error };
  }
}

/** Explains why the verdict of a cell would always be inconclusive. Returns null if the cell is worth running. */
function explainInconclusive({ system, nemesis }: CellLabels, test: Test, { hasDefaultNemeses }: Axes): string | null {
  if (claimsOf(test).length === 0)
    return `${system} claims nothing with these options. Add --claim MODEL to enforce a model.`;
  if (hasDefaultNemeses === true && test.selections.some(({ exceedsAssumptions }) => exceedsAssumptions === true))
    return `The nemesis ${nemesis} exceeds the assumptions of ${system}. To run it anyway, name it with --nemesis.`;
  return null;
}

/**
 * Rejects an option that belongs only to another system in this matrix. It could otherwise be mistaken for a workload
 * option with the same name.
 */
function rejectForeignOptions({ system, set = {} }: PlanRequest, { axes, catalogue: { systems } }: CellPlan): void {
  const has = (name: string, option: string): boolean => {
    const found = Object.hasOwn(systems, name) ? systems[name] : undefined;
    return found?.options.some((known) => known.name === option) === true;
  };
  const foreign = Object.keys(set).find(
    (option) => !has(system, option) && axes.systems.some((other) => has(other, option)),
  );
  if (foreign !== undefined) throw new UnsupportedError(`${system} has no option ${foreign}.`);
}

/**
 * Returns the request with a workload that can check the system's claims. If the user chose no workload and the default
 * cannot check them, selects the first workload that can.
 */
function withWorkload(request: PlanRequest, { expand, catalogue }: CellPlan) {
  const usual = { request, test: expand(request) };
  if (request.workload !== undefined || areClaimsDecidable(usual.test)) return usual;
  for (const workload of Object.keys(catalogue.workloads)) {
    const other = { ...request, workload };
    try {
      const test = expand(other);
      if (areClaimsDecidable(test)) return { request: other, test };
    } catch (error) {
      if (!(error instanceof UnsupportedError)) throw error;
    }
  }
  return usual;
}

/**
 * Throws if some axis value causes a usage error in every cell that uses it. An unsupported combination does not count
 * as a usage error.
 */
function rejectInvalidValues(tried: readonly Tried[]): void {
  for (const [axis] of tried[0]?.values.entries() ?? [])
    for (const value of new Set(tried.map(({ values }) => values[axis]))) {
      const errors = tried.filter(({ values }) => values[axis] === value).map(({ error }) => error);
      const [first] = errors;
      if (first != null && errors.every((error) => error !== null && !(error instanceof UnsupportedError))) throw first;
    }
}

function expandOptionSets(
  requested: Settings | 'all',
  name: string,
  { catalogue, shared }: CellPlan,
): readonly Settings[] {
  if (requested !== 'all') return [requested];
  const system = Object.hasOwn(catalogue.systems, name) ? catalogue.systems[name] : undefined;
  if (system === undefined) return [{}];
  return systemOptionSets(system, nodeNames(shared.nodeCount ?? defaultNodeCount(system))).map(({ values }) => values);
}

interface Planted {
  readonly system: string;
  readonly name: string;
  /** The nemeses that together expose the bug. */
  readonly needs: readonly string[];
}

function resolveBug({ bug }: Axes, { systems }: Catalogue): Planted | null {
  if (bug === null) return null;
  const system = Object.hasOwn(systems, bug.system) ? systems[bug.system] : undefined;
  if (system === undefined) throw unknownName('system', bug.system, Object.keys(systems));
  const found = system.bugs.find(({ name }) => name === bug.name);
  if (found !== undefined) return { ...bug, needs: found.nemeses };
  const known = system.bugs.map(({ name }) => name);
  throw unknownName(`bug of ${bug.system}`, bug.name, known);
}

function exposesBug(request: PlanRequest, { name, needs }: Planted, { expand }: CellPlan): boolean {
  let nemeses = request.nemesis;
  try {
    if (includesAll(request.nemesis)) ({ nemeses } = expand({ ...request, bug: name }).plan);
  } catch (error) {
    // `planCell` reports why the cell is impossible.
    if (!isUsageError(error) && !(error instanceof UnsupportedError)) throw error;
  }
  return needs.every((entry) => namesNemesis(nemeses, { name: withoutVariant(entry) }));
}
