/** The cells of a matrix: each combination of a system, an option set, a workload and a choice of faults is one plan. */
import { UnsupportedError, isUsageError } from '../core/errors.ts';
import { nodeNames } from '../core/ids.ts';
import { unknownName } from '../core/suggest.ts';
import { areClaimsDecidable } from '../harness/judge/model-reports.ts';
import { currentOptionName } from '../harness/plan/aliases.ts';
import type { Catalogue } from '../harness/plan/catalogue.ts';
import type { PlanRequest } from '../harness/plan/expand.ts';
import { optionSetsOf } from '../harness/plan/option-sets.ts';
import { type Test, claimsOf, defaultsOf } from '../harness/plan/plan.ts';

export interface Axes {
  readonly systems: readonly string[];
  /** `reads=lease`, `read=1,write=1`, `defaults`, or `all` for those that `harness list --claims` shows. */
  readonly sets: readonly string[];
  /** `partition`, or `partition+kill` for both in one run. */
  readonly nemeses: readonly string[];
  /** Empty: the usual one for each system. */
  readonly workloads: readonly string[];
  /** A planted bug, for the cells whose faults reveal it. */
  readonly bug: { readonly system: string; readonly name: string } | null;
}

/** What a cell is called before its plan is known. */
export interface CellWords {
  readonly system: string;
  readonly bug: string | null;
  readonly set: string;
  /** Null: the usual one. */
  readonly workload: string | null;
  readonly nemesis: string;
}

export type Cell = { readonly words: CellWords } & (
  | { readonly kind: 'possible'; readonly request: PlanRequest; readonly test: Test }
  | { readonly kind: 'impossible'; readonly reason: string }
);

export interface CellPlan {
  readonly axes: Axes;
  /** What all cells have in common. */
  readonly shared: Omit<PlanRequest, 'system'>;
  readonly catalogue: Catalogue;
  /** Throws a UsageError if the request cannot be run. */
  readonly expand: (request: PlanRequest) => Test;
}

/**
 * In the order of the systems, then option sets, workloads and faults, each plan once. A combination that does not work is a cell with the
 * reason. Throws the UsageError of a value that works in no cell at all, because then it is a mistake.
 */
export function cellsOf(plan: CellPlan): readonly Cell[] {
  const { axes, shared, catalogue } = plan;
  const planted = plantedIn(axes, catalogue);
  const tried = axes.systems.flatMap((system) =>
    axes.sets.flatMap((asked) =>
      setsOf(asked, system, plan).flatMap((set) =>
        (axes.workloads.length === 0 ? [null] : axes.workloads).flatMap((workload) =>
          axes.nemeses.map((faults) => {
            const nemesis = faults.replaceAll('+', ',');
            const bug = planted !== null && system === planted.system && reveals(nemesis, planted.needs);
            const words = { system, bug: bug ? planted.name : null, set, workload, nemesis };
            const request: PlanRequest = {
              ...shared,
              system,
              bug: words.bug ?? undefined,
              workload: workload ?? undefined,
              nemesis,
              set: set === '' ? [] : [set],
            };
            return { ...attempt(words, request, plan), values: [system, asked, workload ?? '', faults] };
          }),
        ),
      ),
    ),
  );
  refuseMistakes(tried);
  if (planted !== null && !tried.some(({ words }) => words.bug !== null))
    throw new UnsupportedError(
      `The bug ${planted.name} of ${planted.system} shows under ${planted.needs.join('+')}. ` +
        `Add --nemeses ${planted.needs.join('+')}, and ${planted.system} to --systems.`,
    );
  return withoutTwins(tried.map(({ values: _values, error: _error, ...cell }) => cell));
}

/** Different words may mean the same, as `all` and one of its option sets. The first cell of a plan stays. */
function withoutTwins(cells: readonly Cell[]): readonly Cell[] {
  const first = new Map<string, Cell>();
  for (const cell of cells) {
    const key = JSON.stringify(
      cell.kind === 'impossible' ? cell.words : { ...cell.test.plan, nemeses: cell.test.plan.nemeses.toSorted() },
    );
    if (!first.has(key)) first.set(key, cell);
  }
  return [...first.values()];
}

type Tried = Cell & { readonly error: Error | null; readonly values: readonly string[] };

function attempt(words: CellWords, request: PlanRequest, plan: CellPlan): Cell & { readonly error: Error | null } {
  try {
    refuseForeign(words, plan);
    const { test, request: chosen } = withWorkload(request, plan);
    // Nothing could be judged, so the verdict would always be inconclusive.
    const reason = claimsOf(test).length === 0 ? `${words.system} promises nothing with these options.` : null;
    if (reason !== null) return { kind: 'impossible', words, reason, error: null };
    return { kind: 'possible', words, request: chosen, test, error: null };
  } catch (error) {
    if (!isUsageError(error) && !(error instanceof UnsupportedError)) throw error;
    return { kind: 'impossible', words, reason: error.message, error };
  }
}

/** An option that only another system of this matrix has must not become one of the workload with the same name. */
function refuseForeign({ system, set }: CellWords, { axes, catalogue: { systems } }: CellPlan): void {
  const has = (name: string, option: string): boolean => {
    const found = Object.hasOwn(systems, name) ? systems[name] : undefined;
    return found?.options.some((known) => known.name === currentOptionName('system', found, option)) === true;
  };
  const foreign = set
    .split(',')
    .map((setting) => setting.split('=')[0]?.trim() ?? '')
    .find((option) => !has(system, option) && axes.systems.some((other) => has(other, option)));
  if (foreign !== undefined) throw new UnsupportedError(`${system} has no option ${foreign}.`);
}

/** Chooses the first workload that can decide what the system claims, if nobody has chosen one and the usual one cannot. */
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

/** A value whose cells are all impossible, and not only because something is not supported, is a wrong argument. */
function refuseMistakes(tried: readonly Tried[]): void {
  for (const [axis] of tried[0]?.values.entries() ?? [])
    for (const value of new Set(tried.map(({ values }) => values[axis]))) {
      const errors = tried.filter(({ values }) => values[axis] === value).map(({ error }) => error);
      const [first] = errors;
      if (first != null && errors.every((error) => error !== null && !(error instanceof UnsupportedError))) throw first;
    }
}

function setsOf(asked: string, name: string, { catalogue, shared }: CellPlan): readonly string[] {
  if (asked === 'defaults') return [''];
  const system = Object.hasOwn(catalogue.systems, name) ? catalogue.systems[name] : undefined;
  if (asked !== 'all') return [asked];
  if (system === undefined) return [''];
  return optionSetsOf(system, nodeNames(shared.nodeCount ?? defaultsOf('sim').nodeCount)).map(({ values }) =>
    Object.entries(values)
      .map(([option, value]) => `${option}=${value}`)
      .join(','),
  );
}

interface Planted {
  readonly system: string;
  readonly name: string;
  /** The faults that reveal it, all together. */
  readonly needs: readonly string[];
}

function plantedIn({ bug }: Axes, { systems }: Catalogue): Planted | null {
  if (bug === null) return null;
  const system = Object.hasOwn(systems, bug.system) ? systems[bug.system] : undefined;
  if (system === undefined) throw unknownName('system', bug.system, Object.keys(systems));
  const found = system.bugs.find(({ name }) => name === bug.name);
  if (found !== undefined) return { ...bug, needs: found.nemeses };
  const known = system.bugs.map(({ name }) => name);
  throw unknownName(`bug of ${bug.system}`, bug.name, known);
}

const nemesisOf = (choice: string): string => choice.split(':')[0] ?? choice;

function reveals(nemesis: string, needs: readonly string[]): boolean {
  const given = nemesis.split(',').map((choice) => nemesisOf(choice.trim()));
  return needs.every((choice) => given.includes(nemesisOf(choice)));
}
