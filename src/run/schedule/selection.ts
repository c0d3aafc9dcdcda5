/** Parses a selection such as `--nemesis partition:ring,kill` and checks that the cluster supports it. */
import { UnsupportedError, UsageError } from '../../core/errors.ts';
import { type NodeId, nodeNames } from '../../core/ids.ts';
import { type NemesisList, everything, includesAll, namesVariant } from '../../core/options/nemesis-list.ts';
import { seeded } from '../../core/random.ts';
import { unknownName } from '../../core/suggest.ts';
import { type FaultKind, type FaultVariant, isOneWay } from '../../environments/faults.ts';
import { explainExcess } from '../../nemesis/bounds.ts';
import type { Assumptions, Nemesis, NemesisVariant } from '../../nemesis/nemesis.ts';
import { fixedRoleVariant, parseTarget } from './named-targets.ts';

export interface NemesisSelection {
  readonly nemesis: Nemesis;
  /** The selected variants that the cluster is large enough for. Empty for a nemesis that injects no faults. */
  readonly variants: readonly NemesisVariant[];
  /**
   * Set if every selected variant exceeds the assumptions of the claims, or risks a false suspicion. This is assumed to
   * be intentional, so the faults are injected anyway. The claim's result is then reported, but does not affect the
   * verdict.
   */
  readonly exceedsAssumptions?: true;
}

/** The cluster that a selection is made for. */
export interface NemesisContext {
  readonly nodeCount: number;
  /** Whether a schedule or a script gives the faults, so that the nemeses plan none. Default: false. */
  readonly hasFixedFaults?: boolean;
  readonly environment: {
    readonly name: string;
    readonly faults: ReadonlySet<FaultKind>;
    /**
     * Maps each unsupported fault to a reason, in full sentences. Unsupported kinds without an entry get a generic
     * reason.
     */
    readonly limitations?: ReadonlyMap<FaultKind | FaultVariant, string>;
  };
  readonly system: {
    readonly name: string;
    readonly hasMembership: boolean;
    /**
     * Whether the system is a store without a `status` function, so that its leader cannot be targeted. Default: false.
     */
    readonly hidesLeader?: boolean;
    /** The nodes of each zone, for variants such as `kill:zone`. Default: the system has no zones. */
    readonly zones?: readonly (readonly NodeId[])[] | undefined;
    /** Whether the system relies on a bound on the clock error, for `clock:within-bound`. Default: false. */
    readonly hasClockBound?: boolean;
    /** The faults that are injected only if the user names them, and so are not part of `all`. Default: none. */
    readonly onlyByName?: ReadonlySet<FaultKind | FaultVariant> | undefined;
  };
  readonly assumes: Assumptions;
}

type Registry = { readonly [name: string]: Nemesis };

/** Adds a variant for each role to every nemesis that can target roles. `roleOf` is given if the roles are fixed. */
export function withRoles(known: Registry, roles: readonly string[] = [], roleOf?: (node: NodeId) => string): Registry {
  const ofRole = (nemesis: Nemesis, role: string): NemesisVariant | undefined =>
    roleOf === undefined ? nemesis.ofRole?.(role) : fixedRoleVariant(nemesis, role, roleOf);
  const extend = (nemesis: Nemesis): Nemesis => ({
    ...nemesis,
    variants: [...nemesis.variants, ...roles.flatMap((role) => ofRole(nemesis, role) ?? [])],
  });
  return Object.fromEntries(Object.entries(known).map(([name, nemesis]) => [name, extend(nemesis)]));
}

const withoutShortFaults = ({ shortFault: _shortFault, churn: _churn, ...periodic }: Nemesis): Nemesis => periodic;

/**
 * Adapts the nemeses to a store. Each admin function becomes a variant. Membership changes have no short faults, because
 * they replace a node, which takes seconds.
 */
export function forStore(known: Registry, adminFunctions: readonly string[]): Registry {
  const adapt = (nemesis: Nemesis): Nemesis => {
    if (nemesis.ofAdmin !== undefined) return { ...nemesis, variants: adminFunctions.map(nemesis.ofAdmin) };
    return nemesis.needs.includes('membership') ? withoutShortFaults(nemesis) : nemesis;
  };
  return Object.fromEntries(Object.entries(known).map(([name, nemesis]) => [name, adapt(nemesis)]));
}

export const callsAdmin = ({ nemesis }: Pick<NemesisSelection, 'nemesis'>): boolean => nemesis.ofAdmin !== undefined;

export const shapesPackets = ({ nemesis }: Pick<NemesisSelection, 'nemesis'>): boolean =>
  nemesis.needs.includes('packets');

export const changesMembers = ({ nemesis }: NemesisSelection): boolean => nemesis.needs.includes('membership');

export const stallsThreads = ({ variants }: NemesisSelection): boolean =>
  variants.some(({ needs }) => needs === 'pause:thread');

export const corruptsData = ({ nemesis }: NemesisSelection): boolean => nemesis.needs.includes('corrupt');

/**
 * Looks up a list such as `partition:ring,partition:bridge,kill` or `all,admin`. If a nemesis is named several times, its
 * variants are combined, and it still injects one fault at a time. Throws a UsageError for an unknown name, and an
 * UnsupportedError if the cluster size, the environment or the system does not support the selection.
 */
export function parseSelection(
  list: NemesisList,
  known: Registry,
  context: NemesisContext,
): readonly NemesisSelection[] {
  const names = listNemeses(list, known, context);
  const requested = readSelection(names, known, context.nodeCount, context.hasFixedFaults);
  for (const { nemesis, variants } of requested) {
    const named = variants.filter(({ name }) => names.includes(`${nemesis.name}:${name}`));
    const reason =
      checkNemesis(nemesis, context) ??
      checkVariants(named, context) ??
      (named.length === 0 ? checkNodeCount(nemesis, variants, context) : null) ??
      checkAnyVariant(variants, context);
    if (reason !== null) throw new UnsupportedError(reason);
  }
  if (requested.some(corruptsData) && requested.some(changesMembers) && context.nodeCount < 4)
    throw new UnsupportedError(
      'disk:corrupt with membership needs at least 4 nodes, so that a corrupted node is always a minority. Raise --node-count.',
    );
  const { onlyByName } = context.system;
  const isOptIn = (variant: NemesisVariant): boolean =>
    (variant.needs !== undefined && onlyByName?.has(variant.needs) === true) ||
    (onlyByName?.has('partition:one-way') === true && plansOneWay(variant, context));
  const isWanted = (nemesis: Nemesis, variant: NemesisVariant): boolean =>
    names.includes(`${nemesis.name}:${variant.name}`) || !isOptIn(variant);
  return requested.map(({ nemesis, variants }) => {
    const bounded = findBoundedVariants(nemesis, context);
    const isBare = !namesVariant(names, nemesis.name);
    if (bounded.length > 0 && isBare) return { nemesis, variants: bounded };
    const usable = variants
      .filter((variant) => checkVariants([variant], context) === null && isWanted(nemesis, variant))
      .map((variant) => variant.ofZones?.(context.system.zones ?? []) ?? variant);
    const harmless = usable.filter(
      (variant) => names.includes(`${nemesis.name}:${variant.name}`) || !risksSuspicion(nemesis, variant, context),
    );
    if (usable.length > 0 && usable.every((variant) => risksSuspicion(nemesis, variant, context)))
      return { nemesis, variants: usable, exceedsAssumptions: true };
    return restrictToAssumptions({ nemesis, variants: harmless }, context);
  });
}

/** Like `parseSelection`, but skips the checks of the environment and the system. Used for stored runs. */
export function readSelection(
  list: NemesisList,
  known: Registry,
  nodeCount: number,
  hasFixedFaults = false,
): readonly NemesisSelection[] {
  const wanted = new Map<Nemesis, NemesisVariant[]>();
  for (const entry of new Set(list)) {
    const [name = '', variant] = entry.split(/:(.*)/s);
    const nemesis = Object.hasOwn(known, name) ? known[name] : undefined;
    if (nemesis === undefined) throw unknownName('nemesis', name, [everything, ...Object.keys(known)]);
    // A planned packet fault needs a link between two nodes, but a fixed one may affect a node's replies to the clients.
    const needsNoLink = hasFixedFaults && nodeCount === 1 && variant === undefined && shapesPackets({ nemesis });
    const variants = needsNoLink ? nemesis.variants : resolveVariants(nemesis, variant, nodeCount);
    const kind = variants[0]?.kind;
    const owner = kind === undefined ? nemesis : { ...withoutShortFaults(nemesis), needs: [kind], variants };
    wanted.set(owner, [...(wanted.get(owner) ?? []), ...variants]);
  }
  const selections = [...wanted].map(([nemesis, variants]) => ({ nemesis, variants: [...new Set(variants)] }));
  const faultless = selections.find((one) => one.nemesis.variants.length === 0 && !callsAdmin(one));
  if (faultless !== undefined && selections.length > 1)
    throw new UsageError(
      `The nemesis ${faultless.nemesis.name} injects no faults, so it cannot be combined with others.`,
    );
  return selections;
}

/** Replaces `all` by the names that it stands for, which come first. */
export function listNemeses(list: NemesisList, known: Registry, context: NemesisContext): readonly string[] {
  const named = list.filter((name) => name !== everything);
  if (namesVariant(named, everything))
    throw new UsageError(`--nemesis ${everything} has no variants. Name a nemesis, for example partition:ring.`);
  if (!includesAll(list)) return named;
  const supported = Object.keys(known).filter((name) => {
    const nemesis = known[name];
    if (nemesis === undefined || nemesis.byNameOnly === true || checkNemesis(nemesis, context) !== null) return false;
    if (nemesis.needs.some((kind) => context.system.onlyByName?.has(kind) === true)) return false;
    if (risksClockError(nemesis, context)) return findBoundedVariants(nemesis, context).length > 0;
    const eligible = nemesis.variants.filter(
      (variant) =>
        variant.kind === undefined &&
        variant.minimumNodes <= context.nodeCount &&
        checkVariants([variant], context) === null,
    );
    return eligible.some((variant) => canStayWithin(variant, context) && !risksSuspicion(nemesis, variant, context));
  });
  const selected = supported.flatMap((name) => {
    // Next to one of its variants, a bare name would also select the variants that exceed the clock bound.
    const bounded = namesVariant(named, name) ? findBoundedVariants(known[name] as Nemesis, context) : [];
    return bounded.length === 0 ? name : bounded.map((variant) => `${name}:${variant.name}`);
  });
  if (selected.length + named.length > 0) return [...new Set([...selected, ...named])];
  const [remedy] = context.environment.faults.size === 0 ? (context.environment.limitations?.values() ?? []) : [];
  if (remedy !== undefined) throw new UnsupportedError(remedy);
  throw new UsageError(
    `No nemesis is supported by ${context.environment.name} and allowed by the claims of ${context.system.name} with ` +
      `${context.nodeCount} nodes. Select one by name, or omit --nemesis.`,
  );
}

/** Drops the variants that always exceed the assumptions, unless that would drop all of them. */
function restrictToAssumptions({ nemesis, variants }: NemesisSelection, context: NemesisContext): NemesisSelection {
  const fitting = variants.filter((variant) => canStayWithin(variant, context));
  if (fitting.length > 0 || variants.length === 0) return { nemesis, variants: fitting };
  return { nemesis, variants, exceedsAssumptions: true };
}

/**
 * The faults that can make a running node appear dead. Drift is excluded, because it changes timeouts by only a few
 * percent.
 */
const silencingFaults: ReadonlySet<FaultKind | FaultVariant | undefined> = new Set([
  'partition',
  'pause',
  'packets',
  'disk:slow',
] as const);

/**
 * Whether the variant may cause a false suspicion, and so exceed the assumption `noFalseSuspicion`. That cannot be
 * known for certain before the run.
 */
const risksSuspicion = (nemesis: Nemesis, variant: NemesisVariant, { assumes }: NemesisContext): boolean =>
  assumes.noFalseSuspicion === true && [...nemesis.needs, variant.needs].some((kind) => silencingFaults.has(kind));

const risksClockError = ({ needs }: Nemesis, { assumes }: NemesisContext): boolean =>
  assumes.maxClockError !== undefined && needs.includes('clock');

/** Returns the supported variants that stay within `maxClockError`. Empty if no claim assumes such a bound. */
const findBoundedVariants = (nemesis: Nemesis, context: NemesisContext): readonly NemesisVariant[] =>
  risksClockError(nemesis, context)
    ? nemesis.variants.filter((one) => one.needs === 'clock:within-bound' && checkVariants([one], context) === null)
    : [];

const trials = 8;

/**
 * Whether the variant can stay within the claims' assumptions. This is tested by planning a few faults for a healthy
 * cluster. A variant that plans no fault counts as staying within them.
 */
function canStayWithin(variant: NemesisVariant, { nodeCount, assumes }: NemesisContext): boolean {
  if (assumes.noFaults === true) return false;
  const nodes = nodeNames(nodeCount);
  for (let trial = 0; trial < trials; trial++) {
    const planned = variant.plan({ nodes, inspections: new Map(), active: [], random: seeded(trial), assumes });
    if (planned === null || explainExcess(assumes, [planned.fault], nodes) === null) return true;
  }
  return false;
}

/**
 * Explains why the environment or the system does not support one of the variants. Returns null if all are supported.
 */
function checkVariants(variants: readonly NemesisVariant[], context: NemesisContext): string | null {
  if (context.system.hidesLeader === true && variants.some(({ targetsPrimary }) => targetsPrimary === true))
    return `The store ${context.system.name} does not define status, so harness cannot tell which node is the primary. Add status to its definition, or choose a target other than primary.`;
  if (context.system.zones === undefined && variants.some(({ ofZones }) => ofZones !== undefined))
    return `The system ${context.system.name} does not place its nodes in zones. Choose a target other than zone, such as minority.`;
  if (context.system.hasClockBound !== true && variants.some(({ needs }) => needs === 'clock:within-bound'))
    return `The system ${context.system.name} has no bound on the clock error. Choose another variant, such as clock:bump.`;
  const { limitations } = context.environment;
  if (limitations === undefined) return null;
  const reasons = variants.flatMap(({ needs }) => (needs === undefined ? [] : (limitations.get(needs) ?? [])));
  const noOneWay = limitations.get('partition:one-way') ?? null;
  return (
    reasons[0] ?? (noOneWay !== null && variants.some((variant) => plansOneWay(variant, context)) ? noOneWay : null)
  );
}

/** Whether the variant cuts links in one direction. That can depend on the cluster size, so this plans a few faults. */
function plansOneWay(variant: NemesisVariant, { nodeCount, assumes }: NemesisContext): boolean {
  const nodes = nodeNames(nodeCount);
  return Array.from({ length: trials }, (_, trial) =>
    variant.plan({ nodes, inspections: new Map(), active: [], random: seeded(trial), assumes }),
  ).some((planned) => planned !== null && isOneWay(planned.fault));
}

/** Explains why none of the variants is supported. Returns null if at least one is. */
function checkAnyVariant(variants: readonly NemesisVariant[], context: NemesisContext): string | null {
  const reasons = variants.map((variant) => checkVariants([variant], context));
  const known = [...new Set(reasons.filter((reason) => reason !== null))];
  return reasons.length > 0 && !reasons.includes(null) ? known.join(' ') : null;
}

/**
 * Returns an error message if every variant that the environment supports needs a larger cluster, and null otherwise.
 */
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
  return `The nemesis ${name} needs at least ${minimum} nodes in this environment, but the cluster has ${context.nodeCount}.`;
}

/**
 * Lists the supported faults. `power` is included separately: it is a variant of the `kill` fault, but users select it
 * as its own nemesis.
 */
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
    return `The nemesis ${name} needs membership changes, which the system ${system.name} does not support. Remove ${name}.`;
  return null;
}

function resolveVariants(nemesis: Nemesis, name: string | undefined, nodeCount: number): readonly NemesisVariant[] {
  const named = nemesis.variants.filter((variant) =>
    name === undefined ? variant.byNameOnly !== true : variant.name === name,
  );
  const target = name === undefined || named.length > 0 ? undefined : parseTarget(nemesis, name, nodeCount);
  if (target !== undefined) named.push(target);
  // Without admin functions, `checkNemesis` gives the better message.
  if (callsAdmin({ nemesis }) && nemesis.variants.length === 0) return [];
  if (name !== undefined && named.length === 0) {
    const names = nemesis.variants.map((variant) => variant.name);
    if (names.length === 0) throw new UsageError(`The nemesis ${nemesis.name} has no variants.`);
    const { message } = unknownName(`variant of ${nemesis.name}`, name, names);
    const others = ` To target a node or a group, use ${nemesis.name}:n1 or ${nemesis.name}:group=NAME.`;
    throw new UsageError(nemesis.ofTarget === undefined ? message : message + others);
  }
  const eligible = named.filter((variant) => variant.minimumNodes <= nodeCount);
  if (eligible.length > 0 || named.length === 0) return eligible;
  const minimum = Math.min(...named.map((variant) => variant.minimumNodes));
  const title = name === undefined ? nemesis.name : `${nemesis.name}:${name}`;
  throw new UnsupportedError(`The nemesis ${title} needs at least ${minimum} nodes, but the cluster has ${nodeCount}.`);
}
