/** The text of `harness list`: an overview with one line per name, and the details of a single name. */
import { catalogue } from '../../catalogue/built-in.ts';
import { wrap } from '../../core/wrap.ts';
import type { Workload } from '../../generators/workload.ts';
import type { Nemesis, NemesisVariant } from '../../nemesis/nemesis.ts';
import type { OptionDefinition } from '../../protocol/option-definition.ts';
import type { Bug, System } from '../../protocol/system.ts';
import type { Reporter } from '../../report/reporter.ts';
import { type Section, formatSections } from '../columns.ts';

/** The output of `harness list --json`. */
export interface Listing {
  readonly systems: readonly (Pick<System, 'name' | 'kind' | 'summary' | 'operations' | 'options'> & {
    /** The consistency models that the system claims with its default options. */
    readonly claims: readonly string[];
    readonly roles: readonly string[];
    readonly bugs: readonly (Pick<Bug, 'name' | 'summary' | 'nemeses' | 'options'> & {
      readonly workload: string | undefined;
    })[];
  })[];
  readonly workloads: readonly (Pick<Workload, 'name' | 'summary' | 'options'> & {
    /** The consistency models that can be checked with the workload. */
    readonly decides: readonly string[];
  })[];
  /** The workloads of node programs. */
  readonly programWorkloads: Listing['workloads'];
  readonly nemeses: readonly (Pick<Nemesis, 'name' | 'summary'> & {
    readonly variants: readonly Pick<NemesisVariant, 'name' | 'summary' | 'minimumNodes'>[];
  })[];
  readonly reports: readonly Pick<Reporter, 'name' | 'summary'>[];
}

interface Entry {
  readonly name: string;
  readonly summary: string;
}

const toRows = (entries: readonly Entry[]): Section['rows'] => entries.map(({ name, summary }) => [name, summary]);

/** Formats one line per name. */
export function formatOverview({ systems, workloads, programWorkloads, nemeses, reports }: Listing): string {
  const sections = [
    { title: 'Systems (--system):', rows: toRows(systems.filter(({ kind }) => kind !== 'store')) },
    { title: 'Stores (--system):', rows: toRows(systems.filter(({ kind }) => kind === 'store')) },
    { title: 'Workloads (--workload):', rows: toRows(workloads) },
    { title: 'Workloads of node programs (--bin FILE --workload):', rows: toRows(programWorkloads) },
    { title: 'Nemeses (--nemesis):', rows: toRows(nemeses) },
    { title: 'Reports:', rows: toRows(reports) },
  ];
  return [...formatSections(sections, Infinity), 'Run harness list NAME for details, as in harness list raft.'].join(
    '\n\n',
  );
}

/** Formats the details of everything in the listing. */
export function formatDetails(
  { systems, workloads, programWorkloads, nemeses, reports }: Listing,
  width: number,
): string {
  const format = (kind: string, { name, summary }: Entry, facts: readonly string[], sections: readonly Section[]) =>
    [
      [`${name} (${kind})`, ...[summary, ...facts].flatMap((line) => wrap(line, 2, width))].join('\n'),
      ...formatSections(sections, width),
    ].join('\n\n');
  const formatWorkload = (kind: string, workload: Listing['workloads'][number]) =>
    format(kind, workload, [`Can check: ${workload.decides.join(', ')}`], [optionSection(workload.options)]);
  return [
    ...systems.map((system) =>
      format('system', system, systemFacts(system), [optionSection(system.options), bugSection(system.bugs)]),
    ),
    ...workloads.map((workload) => formatWorkload('workload', workload)),
    ...programWorkloads.map((workload) => formatWorkload('workload of node programs', workload)),
    ...nemeses.map((nemesis) => format('nemesis', nemesis, [], [variantSection(nemesis)])),
    ...reports.map((report) => format('report', report, [], [])),
  ].join('\n\n');
}

function systemFacts({ name: system, claims, operations, roles }: Listing['systems'][number]): readonly string[] {
  const hasFixedRoles = catalogue.systems[system]?.roleOf !== undefined;
  const targeting = Object.values(catalogue.nemeses).flatMap(({ name, ofRole, ofTarget }) =>
    (hasFixedRoles ? ofTarget : ofRole) === undefined ? [] : [name],
  );
  return [
    `Claims by default: ${claims.join(', ') || 'nothing'}`,
    ...(operations.length === 0 ? [] : [`Operations: ${operations.join(', ')}`]),
    ...(roles.length === 0
      ? []
      : [
          `Roles: ${roles.join(', ')}. These nemeses can target a role, as in kill:${roles[0]}: ${targeting.join(', ')}`,
        ]),
  ];
}

const optionSection = (options: readonly OptionDefinition[]): Section => ({
  title: 'Options (--set), with their defaults:',
  rows: options.map(({ name, summary, fallback, choices, range }) => {
    const values = choices?.join(', ') ?? range?.join(' to ');
    return [`${name}=${fallback}`, values === undefined ? summary : `${summary} (${values})`];
  }),
});

const bugSection = (bugs: Listing['systems'][number]['bugs']): Section => ({
  title: 'Planted bugs (--bug):',
  rows: bugs.map(({ name, summary, nemeses, workload }) => [
    name,
    `${summary} Try --nemesis ${nemeses.join(',')}${workload === undefined ? '' : `; uses --workload ${workload}`}.`,
  ]),
});

const variantSection = ({ name, variants }: Listing['nemeses'][number]): Section => ({
  title: 'Variants (--nemesis):',
  rows: variants.map(({ name: variant, summary, minimumNodes }) => [
    `${name}:${variant}`,
    minimumNodes > 1 ? `${summary} Needs at least ${minimumNodes} nodes.` : summary,
  ]),
});
