/**
 * `harness list`: lists the built-in and configured systems, workloads, nemeses and reports, or describes one of them.
 */
import { catalogue as own, maelstromWorkloads } from '../../catalogue/built-in.ts';
import { type Definitions, loadDefinitions, withResolved } from '../../catalogue/configuration.ts';
import type { OptionDefinition } from '../../protocol/option-definition.ts';
import { defaultMask } from '../../run/plan/secret-options.ts';
import { UsageError } from '../../core/errors.ts';
import { nodeNames } from '../../core/ids.ts';
import { unknownName } from '../../core/suggest.ts';
import type { FlagValues } from '../../frontend/options/flag.ts';
import { reporters } from '../../frontend/run-reports.ts';
import type { Terminal } from '../../frontend/terminal.ts';
import type { Workload } from '../../generators/workload.ts';
import { defaultNodeCount } from '../../run/plan/plan.ts';
import { terminalWidth } from '../columns.ts';
import { readString } from '../flag-values.ts';
import { listCap, listClaims } from './list-claims.ts';
import { type Listing, formatDetails, formatOverview } from './list-text.ts';
import { currentNemesisName, currentSystemName } from '../../core/options/aliases.ts';
import { listCheckableModels } from '../../run/plan/checkable-claims.ts';

/** Resolves to the exit code. */
export async function listCommand(flags: FlagValues, terminal: Terminal): Promise<number> {
  if (flags['cap'] === true) return listCap(flags, terminal);
  if (flags['claims'] === true) return listClaims(flags, terminal);
  for (const flag of ['measured', 'seed', 'output'])
    if (flags[flag] !== undefined) throw new UsageError(`--${flag} needs --claims. Add --claims, or remove --${flag}.`);
  const all = buildListing(await loadAvailable(terminal.note));
  const name = readString(flags, 'name');
  const listing = name === undefined ? all : filterByName(name, all);
  if (flags['json'] === true) terminal.print(JSON.stringify(listing, null, 2));
  else if (name !== undefined) terminal.print(formatDetails(listing, terminalWidth()));
  else terminal.print(formatOverview(all));
  return 0;
}

type Available = Pick<Definitions, 'catalogue' | 'config'>;

/** If the configuration is invalid, prints the error and returns only the built-in parts. */
async function loadAvailable(note: Terminal['note']): Promise<Available> {
  try {
    return withResolved(await loadDefinitions({}, own));
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    note(error.message);
    return { catalogue: own, config: {} };
  }
}

function filterByName(name: string, all: Listing): Listing {
  const { systems, workloads, programWorkloads, nemeses, reports } = all;
  const isNamed = (part: { readonly name: string }): boolean => part.name === name;
  const found = {
    systems: systems.filter(isNamed),
    workloads: workloads.filter(isNamed),
    programWorkloads: programWorkloads.filter(isNamed),
    nemeses: nemeses.filter(isNamed),
    reports: reports.filter(isNamed),
  };
  if (Object.values(found).some((parts) => parts.length > 0)) return found;
  const current = currentSystemName(currentNemesisName(name));
  if (current !== name) return filterByName(current, all);
  const known = [systems, workloads, programWorkloads, nemeses, reports].flatMap((parts) =>
    parts.map((part) => part.name),
  );
  throw unknownName('name', name, known);
}

/**
 * Builds the listing. A system's claims may depend on the number of nodes, so they are listed for its default cluster
 * size.
 */

function buildListing({ catalogue: { systems, workloads, nemeses }, config: { reports = [] } }: Available): Listing {
  return {
    systems: Object.values(systems).map((system) => ({
      name: system.name,
      kind: system.kind,
      summary: system.summary,
      operations: system.operations,
      claims: [
        ...new Set(
          system.claims(defaultOptions(system.options), nodeNames(defaultNodeCount(system))).map(({ model }) => model),
        ),
      ],
      options: system.options.map((one) =>
        one.secret === true && one.fallback !== '' ? Object.assign({}, one, { fallback: defaultMask }) : one,
      ),
      roles: system.roles ?? [],
      bugs: system.bugs.map((bug) => ({
        name: bug.name,
        summary: bug.summary,
        nemeses: bug.nemeses,
        options: bug.options,
        workload: bug.workload,
        workloadOptions: bug.workloadOptions,
      })),
    })),
    workloads: Object.values(workloads).map((workload) => listWorkload(workload, true)),
    programWorkloads: Object.values(maelstromWorkloads).map((workload) => listWorkload(workload, false)),
    nemeses: Object.values(nemeses).map(({ name, summary, variants }) => ({
      name,
      summary,
      variants: variants.map((variant) => ({
        name: variant.name,
        summary: variant.summary,
        minimumNodes: variant.minimumNodes,
      })),
    })),
    reports: [...Object.values(reporters), ...reports].map(({ name, summary }) => ({ name, summary })),
  };
}

const listWorkload = (workload: Workload, hasPeeks: boolean): Listing['workloads'][number] => ({
  name: workload.name,
  summary: workload.summary,
  decides: listCheckableModels(workload, hasPeeks),
  options: workload.options,
});

const defaultOptions = (options: readonly OptionDefinition[]) => ({
  bug: null,
  values: Object.fromEntries(options.map(({ name, fallback }) => [name, fallback])),
});
