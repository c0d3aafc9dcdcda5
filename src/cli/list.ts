/** `harness list`: shows the registries and the parts of the configuration, or only those of one name. */
import { UsageError } from '../core/errors.ts';
import { nodeNames } from '../core/ids.ts';
import { unknownName } from '../core/suggest.ts';
import { defaultsOf } from '../harness/plan/plan.ts';
import type { OptionDefinition } from '../protocol/system.ts';
import { catalogue as own } from './catalogue.ts';
import { terminalWidth } from './columns.ts';
import { type Configured, configured } from './configuration.ts';
import { type Texts, textOf } from './flags.ts';
import { listClaims } from './list-claims.ts';
import { type Listing, formatDetails, formatOverview } from './list-text.ts';
import { reporters } from './reporters.ts';
import type { Terminal } from './terminal.ts';

/** Resolves to the exit code. */
export async function listCommand(flags: Texts, terminal: Terminal): Promise<number> {
  if (flags['claims'] === true) return listClaims(flags, terminal);
  for (const flag of ['measured', 'seed', 'output'])
    if (flags[flag] !== undefined)
      throw new UsageError(`--${flag} works only with --claims. Add --claims, or leave --${flag} out.`);
  const parts = await available(terminal.note);
  const all = describe(parts);
  const name = textOf(flags, 'name');
  const listing = name === undefined ? all : partsNamed(name, all);
  if (flags['json'] === true) terminal.print(JSON.stringify(listing, null, 2));
  else if (name !== undefined) terminal.print(formatDetails(listing, terminalWidth()));
  else terminal.print(formatOverview(all, (system) => parts.catalogue.systems[system]?.kind === 'service'));
  return 0;
}

type Available = Pick<Configured, 'catalogue' | 'reports'>;

/** A mistake in the configuration hides only what it would add. */
async function available(note: Terminal['note']): Promise<Available> {
  try {
    return await configured({}, own);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    note(error.message);
    return { catalogue: own, reports: [] };
  }
}

function partsNamed(name: string, { systems, workloads, nemeses, reports }: Listing): Listing {
  const isNamed = (part: { readonly name: string }): boolean => part.name === name;
  const found = {
    systems: systems.filter(isNamed),
    workloads: workloads.filter(isNamed),
    nemeses: nemeses.filter(isNamed),
    reports: reports.filter(isNamed),
  };
  if (Object.values(found).some((parts) => parts.length > 0)) return found;
  const known = [systems, workloads, nemeses, reports].flatMap((parts) => parts.map((part) => part.name));
  throw unknownName('name', name, known);
}

/** Claims may depend on the number of nodes. */
const defaultNodes = nodeNames(defaultsOf('sim').nodeCount);

function describe({ catalogue: { systems, workloads, nemeses }, reports }: Available): Listing {
  return {
    systems: Object.values(systems).map((system) => ({
      name: system.name,
      summary: system.summary,
      operations: system.operations,
      claims: [...new Set(system.claims(correct(system.options), defaultNodes).map(({ model }) => model))],
      options: system.options,
      roles: system.roles ?? [],
      bugs: system.bugs.map((bug) => ({
        name: bug.name,
        summary: bug.summary,
        nemeses: bug.nemeses,
        options: bug.options,
        workload: bug.workload,
      })),
    })),
    workloads: Object.values(workloads).map(({ name, summary, options, decides }) => ({
      name,
      summary,
      decides: decides.map(({ model }) => model),
      options,
    })),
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

const correct = (options: readonly OptionDefinition[]) => ({
  bug: null,
  values: Object.fromEntries(options.map(({ name, fallback }) => [name, fallback])),
});
