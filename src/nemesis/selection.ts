/** Parses a selection such as `--nemesis partition:ring,kill`, and checks what is possible. */
import { UnsupportedError, UsageError } from '../core/errors.ts';
import { nodeNames } from '../core/ids.ts';
import { seeded } from '../core/random.ts';
import { unknownName } from '../core/suggest.ts';
import type { FaultKind, FaultVariant } from '../environments/faults.ts';
import { isOneWay } from '../environments/faults.ts';
import { excess } from './bounds.ts';
import type { Assumptions, Nemesis, NemesisVariant } from './nemesis.ts';

export interface NemesisSelection {
  readonly nemesis: Nemesis;
  /** The selected variants that the cluster is large enough for. Empty for a nemesis that breaks nothing. */
  readonly variants: readonly NemesisVariant[];
  /**
   * Its faults may exceed the assumptions of the claims, because every selected variant does. This is taken as
   * intended, and the claim is reported but not judged.
   */
  readonly goesBeyond?: true;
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

type Known = { readonly [name: string]: Nemesis };

/** Adds the variants that target these roles to the nemeses. */
export function withRoles(known: Known, roles: readonly string[] = []): Known {
  const aimed = (nemesis: Nemesis): Nemesis => ({
    ...nemesis,
    variants: [...nemesis.variants, ...roles.flatMap((role) => nemesis.ofRole?.(role) ?? [])],
  });
  return Object.fromEntries(Object.entries(known).map(([name, nemesis]) => [name, aimed(nemesis)]));
}

/** Selects every nemesis that the environment supports, the cluster is large enough for, and the claims allow. */
const everything = 'all';

/**
 * Reads a list such as `partition:ring,partition:bridge,kill`, or `all`. If a nemesis is named several times, its
 * variants are combined; it still has one fault at a time. Throws a UsageError if a name is unknown or if
 * there are too few nodes, and an UnsupportedError if the environment or the system does not support the selection.
 */
export function parseSelection(text: string, known: Known, context: NemesisContext): readonly NemesisSelection[] {
  const names = text.split(',').map((part) => part.trim());
  if (names.some((name) => name.split(':')[0] === everything)) return selectAll(names, known, context);
  const asked = readSelection(text, known, context.nodeCount);
  for (const { nemesis, variants } of asked) {
    const named = variants.filter(({ name }) => names.includes(`${nemesis.name}:${name}`));
    const why =
      obstacle(nemesis, context) ??
      lacking(named, context) ??
      (named.length === 0 ? tooFewNodes(nemesis, variants, context) : null) ??
      lackingAll(variants, context);
    if (why !== null) throw new UnsupportedError(why);
  }
  return asked.map(({ nemesis, variants }) =>
    within({ nemesis, variants: variants.filter((variant) => lacking([variant], context) === null) }, context),
  );
}

/** Like `parseSelection`, but without checking what is supported. For the selection of a stored run. */
export function readSelection(text: string, known: Known, nodeCount: number): readonly NemesisSelection[] {
  const wanted = new Map<Nemesis, NemesisVariant[]>();
  for (const entry of text.split(',').map((part) => part.trim())) {
    const [name = '', variant] = entry.split(/:(.*)/s);
    const nemesis = Object.hasOwn(known, name) ? known[name] : undefined;
    if (nemesis === undefined) throw unknownName('nemesis', name, [everything, ...Object.keys(known)]);
    wanted.set(nemesis, [...(wanted.get(nemesis) ?? []), ...variantsOf(nemesis, variant, nodeCount)]);
  }
  const selections = [...wanted].map(([nemesis, variants]) => ({ nemesis, variants: [...new Set(variants)] }));
  const idle = selections.find(({ nemesis }) => nemesis.variants.length === 0);
  if (idle !== undefined && selections.length > 1)
    throw new UsageError(`The nemesis ${idle.nemesis.name} breaks nothing, so it cannot be combined with others.`);
  return selections;
}

/** The names of the nemeses. Parsing them again gives the same selection. */
export const namesOf = (selections: readonly NemesisSelection[]): readonly string[] =>
  selections.map(({ nemesis }) => nemesis.name);

function selectAll(names: readonly string[], known: Known, context: NemesisContext): readonly NemesisSelection[] {
  if (names.length > 1 || names[0] !== everything)
    throw new UsageError(
      `--nemesis ${everything} already includes every nemesis. Remove the other names, or list only those that you ` +
        'want, for example partition:ring,kill.',
    );
  const able = Object.keys(known).filter((name) => {
    const nemesis = known[name];
    if (nemesis === undefined || obstacle(nemesis, context) !== null) return false;
    const carried = nemesis.variants.filter(
      (variant) => variant.minimumNodes <= context.nodeCount && lacking([variant], context) === null,
    );
    return carried.some((variant) => canStayWithin(variant, context));
  });
  if (able.length > 0) return parseSelection(able.join(','), known, context);
  const [remedy] = context.environment.faults.size === 0 ? (context.environment.limitations?.values() ?? []) : [];
  if (remedy !== undefined) throw new UnsupportedError(remedy);
  throw new UsageError(
    `No nemesis is supported by ${context.environment.name} and allowed by the claims of ${context.system.name} with ` +
      `${context.nodeCount} nodes. Select one by name, or omit --nemesis.`,
  );
}

/** Removes the variants that always exceed the assumptions, unless no others are left. */
function within({ nemesis, variants }: NemesisSelection, context: NemesisContext): NemesisSelection {
  const fitting = variants.filter((variant) => canStayWithin(variant, context));
  if (fitting.length > 0 || variants.length === 0) return { nemesis, variants: fitting };
  return { nemesis, variants, goesBeyond: true };
}

const trials = 8;

/** Plans a few faults for a healthy cluster. A variant that plans nothing there counts as within the assumptions. */
function canStayWithin(variant: NemesisVariant, { nodeCount, assumes }: NemesisContext): boolean {
  if (assumes.noFaults === true) return false;
  const nodes = nodeNames(nodeCount);
  for (let trial = 0; trial < trials; trial++) {
    const planned = variant.plan({ nodes, inspections: new Map(), active: [], random: seeded(trial), assumes });
    if (planned === null || excess(assumes, [planned.fault], nodes) === null) return true;
  }
  return false;
}

/** Why the environment or the system does not support one of these variants. Null if all are supported. */
function lacking(variants: readonly NemesisVariant[], context: NemesisContext): string | null {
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
function lackingAll(variants: readonly NemesisVariant[], context: NemesisContext): string | null {
  const reasons = variants.map((variant) => lacking([variant], context));
  const known = [...new Set(reasons.filter((reason) => reason !== null))];
  return reasons.length > 0 && !reasons.includes(null) ? known.join(' ') : null;
}

/** Whether the only variants that the environment supports need more nodes. */
function tooFewNodes(
  { name, variants }: Nemesis,
  carried: readonly NemesisVariant[],
  context: NemesisContext,
): string | null {
  if (lackingAll(carried, context) === null) return null;
  const larger = variants.filter((variant) => !carried.includes(variant) && lacking([variant], context) === null);
  if (larger.length === 0) return null;
  const minimum = Math.min(...larger.map(({ minimumNodes }) => minimumNodes));
  return `The nemesis ${name} needs at least ${minimum} nodes here; there are ${context.nodeCount}.`;
}

/** Losing power is a kind of kill, with a nemesis of its own. */
const supportedBy = ({ faults, limitations }: NemesisContext['environment']): readonly string[] => [
  ...faults,
  ...(faults.has('kill') && limitations !== undefined && !limitations.has('kill:power') ? ['power'] : []),
];

function obstacle({ name, needs }: Nemesis, { environment, system }: NemesisContext): string | null {
  const unable = needs.filter((kind) => !environment.faults.has(kind));
  const [reason] = unable.flatMap((kind) => environment.limitations?.get(kind) ?? []);
  if (reason !== undefined) return reason;
  if (unable.length > 0)
    return (
      `The environment ${environment.name} does not support the nemesis ${name}, which needs: ${unable.join(', ')}. ` +
      `It supports: ${supportedBy(environment).join(', ') || 'none'}.`
    );
  if (needs.includes('membership') && !system.hasMembership)
    return `The system ${system.name} cannot change its membership, which the nemesis ${name} needs. Remove ${name}.`;
  return null;
}

function variantsOf(nemesis: Nemesis, name: string | undefined, nodeCount: number): readonly NemesisVariant[] {
  const named = nemesis.variants.filter((variant) =>
    name === undefined ? variant.byNameOnly !== true : variant.name === name,
  );
  if (name !== undefined && named.length === 0) {
    const names = nemesis.variants.map((variant) => variant.name);
    if (names.length === 0) throw new UsageError(`The nemesis ${nemesis.name} has no variants.`);
    throw unknownName(`variant of ${nemesis.name}`, name, names);
  }
  const carried = named.filter((variant) => variant.minimumNodes <= nodeCount);
  if (carried.length > 0 || named.length === 0) return carried;
  const minimum = Math.min(...named.map((variant) => variant.minimumNodes));
  const title = name === undefined ? nemesis.name : `${nemesis.name}:${name}`;
  throw new UnsupportedError(`The nemesis ${title} needs at least ${minimum} nodes; there are ${nodeCount}.`);
}
