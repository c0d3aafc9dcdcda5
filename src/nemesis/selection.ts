/** Parses a selection such as `--nemesis partition:ring,kill`, and checks what is possible. */
import { UnsupportedError, UsageError } from '../core/errors.ts';
import { nodeNames } from '../core/ids.ts';
import { seeded } from '../core/random.ts';
import { unknownName } from '../core/suggest.ts';
import type { FaultKind, FaultVariant } from '../environments/faults.ts';
import { isOneWay } from '../environments/faults.ts';
import { explainExcess } from './bounds.ts';
import type { Assumptions, Nemesis, NemesisVariant } from './nemesis.ts';

export interface NemesisSelection {
  readonly nemesis: Nemesis;
  /** The selected variants that the cluster is large enough for. Empty for a nemesis that breaks nothing. */
  readonly variants: readonly NemesisVariant[];
  /**
   * Its faults may exceed the assumptions of the claims, because every selected variant does. This is taken as
   * intended, and the claim is reported but not judged.
   */
  readonly exceedsAssumptions?: true;
}

/** The cluster that a selection is made for. */
export interface NemesisContext {
  readonly nodeCount: number;
  readonly environment: {
    readonly name: string;
    readonly faults: ReadonlySet<FaultKind>;
    /** What it does not support, with the reasons in whole sentences. Kinds without a reason get a general one. */
    readonly limitations?: ReadonlyMap<FaultKind | FaultVariant, string>;
  };
  readonly system: {
    readonly name: string;
    readonly hasMembership: boolean;
    /** Whether it is a store without `status`, whose leader cannot be targeted. Default: false. */
    readonly hidesLeader?: boolean;
  };
  readonly assumes: Assumptions;
}

type Registry = { readonly [name: string]: Nemesis };

/** Adds the variants that target these roles to the nemeses. */
export function withRoles(known: Registry, roles: readonly string[] = []): Registry {
  const extend = (nemesis: Nemesis): Nemesis => ({
    ...nemesis,
    variants: [...nemesis.variants, ...roles.flatMap((role) => nemesis.ofRole?.(role) ?? [])],
  });
  return Object.fromEntries(Object.entries(known).map(([name, nemesis]) => [name, extend(nemesis)]));
}

/** Selects every nemesis that the environment supports, the cluster is large enough for, and the claims allow. */
const everything = 'all';

/**
 * Reads a list such as `partition:ring,partition:bridge,kill`, or `all`. If a nemesis is named several times, its
 * variants are combined; it still has one fault at a time. Throws a UsageError if a name is unknown or if
 * there are too few nodes, and an UnsupportedError if the environment or the system does not support the selection.
 */
export function parseSelection(text: string, known: Registry, context: NemesisContext): readonly NemesisSelection[] {
  const names = text.split(',').map((part) => part.trim());
  if (names.some((name) => name.split(':')[0] === everything)) return selectAll(names, known, context);
  const requested = readSelection(text, known, context.nodeCount);
  for (const { nemesis, variants } of requested) {
    const named = variants.filter(({ name }) => names.includes(`${nemesis.name}:${name}`));
    const reason =
      checkNemesis(nemesis, context) ??
      checkVariants(named, context) ??
      (named.length === 0 ? checkNodeCount(nemesis, variants, context) : null) ??
      checkAnyVariant(variants, context);
    if (reason !== null) throw new UnsupportedError(reason);
  }
  return requested.map(({ nemesis, variants }) =>
    restrictToAssumptions(
      { nemesis, variants: variants.filter((variant) => checkVariants([variant], context) === null) },
      context,
    ),
  );
}

/** Like `parseSelection`, but without checking what is supported. For the selection of a stored run. */
export function readSelection(text: string, known: Registry, nodeCount: number): readonly NemesisSelection[] {
  const wanted = new Map<Nemesis, NemesisVariant[]>();
  for (const entry of text.split(',').map((part) => part.trim())) {
    const [name = '', variant] = entry.split(/:(.*)/s);
    const nemesis = Object.hasOwn(known, name) ? known[name] : undefined;
    if (nemesis === undefined) throw unknownName('nemesis', name, [everything, ...Object.keys(known)]);
    wanted.set(nemesis, [...(wanted.get(nemesis) ?? []), ...resolveVariants(nemesis, variant, nodeCount)]);
  }
  const selections = [...wanted].map(([nemesis, variants]) => ({ nemesis, variants: [...new Set(variants)] }));
  const faultless = selections.find(({ nemesis }) => nemesis.variants.length === 0);
  if (faultless !== undefined && selections.length > 1)
    throw new UsageError(`The nemesis ${faultless.nemesis.name} breaks nothing, so it cannot be combined with others.`);
  return selections;
}

/** The names of the nemeses. Parsing them again gives the same selection. */
export const nemesisNames = (selections: readonly NemesisSelection[]): readonly string[] =>
  selections.map(({ nemesis }) => nemesis.name);

function selectAll(names: readonly string[], known: Registry, context: NemesisContext): readonly NemesisSelection[] {
  if (names.length > 1 || names[0] !== everything)
    throw new UsageError(
      `--nemesis ${everything} already includes every nemesis. Remove the other names, or list only those that you ` +
        'want, for example partition:ring,kill.',
    );
  const supported = Object.keys(known).filter((name) => {
    const nemesis = known[name];
    if (nemesis === undefined || checkNemesis(nemesis, context) !== null) return false;
    const eligible = nemesis.variants.filter(
      (variant) => variant.minimumNodes <= context.nodeCount && checkVariants([variant], context) === null,
    );
    return eligible.some((variant) => canStayWithin(variant, context));
  });
  if (supported.length > 0) return parseSelection(supported.join(','), known, context);
  const [remedy] = context.environment.faults.size === 0 ? (context.environment.limitations?.values() ?? []) : [];
  if (remedy !== undefined) throw new UnsupportedError(remedy);
  throw new UsageError(
    `No nemesis is supported by ${context.environment.name} and allowed by the claims of ${context.system.name} with ` +
      `${context.nodeCount} nodes. Select one by name, or omit --nemesis.`,
  );
}

/** Removes the variants that always exceed the assumptions, unless no others are left. */
function restrictToAssumptions({ nemesis, variants }: NemesisSelection, context: NemesisContext): NemesisSelection {
  const fitting = variants.filter((variant) => canStayWithin(variant, context));
  if (fitting.length > 0 || variants.length === 0) return { nemesis, variants: fitting };
  return { nemesis, variants, exceedsAssumptions: true };
}

const trials = 8;

/** Plans a few faults for a healthy cluster. A variant that plans nothing there counts as within the assumptions. */
function canStayWithin(variant: NemesisVariant, { nodeCount, assumes }: NemesisContext): boolean {
  if (assumes.noFaults === true) return false;
  const nodes = nodeNames(nodeCount);
  for (let trial = 0; trial < trials; trial++) {
    const planned = variant.plan({ nodes, inspections: new Map(), active: [], random: seeded(trial), assumes });
    if (planned === null || explainExcess(assumes, [planned.fault], nodes) === null) return true;
  }
  return false;
}

/** Why the environment or the system does not support one of these variants. Null if all are supported. */
function checkVariants(variants: readonly NemesisVariant[], context: NemesisContext): string | null {
  if (context.system.hidesLeader === true && variants.some(({ targetsPrimary }) => targetsPrimary === true))
    return `The store ${context.system.name} has no field status, so harness cannot tell which node is the primary. Add status to its definition, or choose a target other than primary.`;
  const { limitations } = context.environment;
  if (limitations === undefined) return null;
  const reasons = variants.flatMap(({ needs }) => (needs === undefined ? [] : (limitations.get(needs) ?? [])));
  const noOneWay = limitations.get('partition:one-way') ?? null;
  return (
    reasons[0] ?? (noOneWay !== null && variants.some((variant) => plansOneWay(variant, context)) ? noOneWay : null)
  );
}

/** Some variants are one-way only with certain numbers of nodes, so a few faults are planned to find out. */
function plansOneWay(variant: NemesisVariant, { nodeCount, assumes }: NemesisContext): boolean {
  const nodes = nodeNames(nodeCount);
  return Array.from({ length: trials }, (_, trial) =>
    variant.plan({ nodes, inspections: new Map(), active: [], random: seeded(trial), assumes }),
  ).some((planned) => planned !== null && isOneWay(planned.fault));
}

/** Why the environment supports none of these variants. Null if it supports any. */
function checkAnyVariant(variants: readonly NemesisVariant[], context: NemesisContext): string | null {
  const reasons = variants.map((variant) => checkVariants([variant], context));
  const known = [...new Set(reasons.filter((reason) => reason !== null))];
  return reasons.length > 0 && !reasons.includes(null) ? known.join(' ') : null;
}

/** Whether the only variants that the environment supports need more nodes. */
function checkNodeCount(
  { name, variants }: Nemesis,
  eligible: readonly NemesisVariant[],
  context: NemesisContext,
): string | null {
  if (checkAnyVariant(eligible, context) === null) return null;
  const larger = variants.filter(
    (variant) => !eligible.includes(variant) && checkVariants([variant], context) === null,
  );
  if (larger.length === 0) return null;
  const minimum = Math.min(...larger.map(({ minimumNodes }) => minimumNodes));
  return `The nemesis ${name} needs at least ${minimum} nodes here; there are ${context.nodeCount}.`;
}

/** Losing power is a kind of kill, with a nemesis of its own. */
const supportedFaults = ({ faults, limitations }: NemesisContext['environment']): readonly string[] => [
  ...faults,
  ...(faults.has('kill') && limitations !== undefined && !limitations.has('kill:power') ? ['power'] : []),
];

function checkNemesis({ name, needs }: Nemesis, { environment, system }: NemesisContext): string | null {
  const missing = needs.filter((kind) => !environment.faults.has(kind));
  const [reason] = missing.flatMap((kind) => environment.limitations?.get(kind) ?? []);
  if (reason !== undefined) return reason;
  if (missing.length > 0)
    return (
      `The environment ${environment.name} does not support the nemesis ${name}, which needs: ${missing.join(', ')}. ` +
      `It supports: ${supportedFaults(environment).join(', ') || 'none'}.`
    );
  if (needs.includes('membership') && !system.hasMembership)
    return `The system ${system.name} cannot change its membership, which the nemesis ${name} needs. Remove ${name}.`;
  return null;
}

function resolveVariants(nemesis: Nemesis, name: string | undefined, nodeCount: number): readonly NemesisVariant[] {
  const named = nemesis.variants.filter((variant) =>
    name === undefined ? variant.byNameOnly !== true : variant.name === name,
  );
  if (name !== undefined && named.length === 0) {
    const names = nemesis.variants.map((variant) => variant.name);
    if (names.length === 0) throw new UsageError(`The nemesis ${nemesis.name} has no variants.`);
    throw unknownName(`variant of ${nemesis.name}`, name, names);
  }
  const eligible = named.filter((variant) => variant.minimumNodes <= nodeCount);
  if (eligible.length > 0 || named.length === 0) return eligible;
  const minimum = Math.min(...named.map((variant) => variant.minimumNodes));
  const title = name === undefined ? nemesis.name : `${nemesis.name}:${name}`;
  throw new UnsupportedError(`The nemesis ${title} needs at least ${minimum} nodes; there are ${nodeCount}.`);
}
