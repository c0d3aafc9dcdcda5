/**
 * Resolves a store's origin from the entries of `--services`, without starting anything. If those entries leave the nodes
 * open, src/campaigns/find-nodes.ts finds better ones.
 */
import { UsageError, ignoreErrors, isUsageError } from '../core/errors.ts';
import { serviceLabel } from '../core/ids.ts';
import { parseEntry } from '../protocol/member-entries.ts';
import { type Member, type OpenQuestions, namedMember } from '../protocol/members.ts';
import type { ComposeOrigin, Origin } from '../protocol/origin.ts';
import { type StoreSystem, type System, membersOf, portsOf, withFields } from '../protocol/system.ts';
import { assignNodes } from '../store-api/assign-nodes.ts';
import { createStore } from '../store-api/create-store.ts';
import type { DefinedStore } from '../store-api/defined-store.ts';
import type { StoreDefinition } from '../store-api/definition.ts';

/** The result of applying some entries of `--services` to the members of an origin. */
export interface Draft {
  /** Unless `open` is null, every candidate is a node of this store, which is then good only for discovery. */
  readonly store: StoreSystem;
  readonly open: OpenQuestions | null;
}

/**
 * Has Compose read the project. Returns a function that applies entries to it, or null for a run of a release that did
 * not record them. Both throw a UsageError if the project cannot be tested.
 */
export async function readComposeOrigin(
  defined: DefinedStore,
  origin: ComposeOrigin,
): Promise<(entries: readonly string[] | null) => Draft> {
  const { readProject } = await import('../environments/docker/compose/read-project.ts');
  const { requireIsolation } = await import('../environments/docker/compose/refusals.ts');
  const definition = requireDefinition(defined);
  const whole = await readProject(origin.files);
  return (entries) => {
    const { members, skipped, nodes, open } = assignNodes({ ...definition, ...origin, entries }, whole.services);
    const project = { ...whole, services: members, skipped };
    requireIsolation(project);
    return { store: createStore(definition, { kind: 'compose', project, nodes }), open };
  };
}

/** Applies entries to members that have no Compose project. By default, the members are those that the entries name. */
export function draftFromMembers(
  defined: DefinedStore,
  kind: 'pods' | 'recorded',
  entries: readonly string[],
  found: readonly Member[] = entries.map((entry) => namedMember(parseEntry(entry).name)),
): Draft {
  const definition = requireDefinition(defined);
  const { members, nodes, open } = assignNodes({ ...definition, entries, listed: [], skipped: [] }, found);
  return { store: createStore(definition, { kind, members, nodes }), open };
}

function requireDefinition({ name, definition }: DefinedStore): StoreDefinition {
  if (definition !== undefined) return definition;
  throw new UsageError(`harness can find the nodes of ${name} only if defineStore has created it. Use defineStore.`);
}

/** Resolves an origin whose nodes need no discovery, such as that of a saved run. `entries` are as for a project above. */
export async function resolveStore(
  defined: DefinedStore,
  origin: Origin,
  entries: readonly string[] | null,
): Promise<StoreSystem> {
  switch (origin.kind) {
    case 'launched':
      return defined.standalone;
    case 'addresses':
      return withFields(defined.standalone, { kind: 'store', origin } as const);
    case 'compose':
      return (await readComposeOrigin(defined, origin))(entries).store;
    case 'pods':
      return draftFromMembers(defined, 'pods', entries ?? []).store;
  }
}

/**
 * Like `resolveStore`, but falls back to the recorded entries if the Compose files cannot be read. The result is good
 * only for checking a history, which needs just the names and uses of the members.
 */
export const resolveToCheck: typeof resolveStore = (defined, origin, entries) =>
  resolveStore(defined, origin, entries).catch((error: unknown) => {
    const recorded = isUsageError(error)
      ? ignoreErrors(() => draftFromMembers(defined, 'recorded', entries ?? []))
      : null;
    return recorded?.store ?? Promise.reject(error);
  });

/** Returns a line that says which container or pod each node is. A system without members gets no line. */
export function describeMembers(system: System): readonly string[] {
  const members = membersOf(system);
  if (system.kind !== 'store' || members.length === 0) return [];
  const nodes = members.flatMap(({ name, node }) =>
    node === null
      ? []
      : `${node} is ${serviceLabel(name)}${system.servesClients?.(node) === false ? ' (no operations)' : `:${portsOf(system, node).clients}`}`,
  );
  const others = members.filter(({ node }) => node === null).map(({ name }) => name);
  return [`Nodes: ${nodes.join(', ')}.${others.length === 0 ? '' : ` Without faults: ${others.join(', ')}.`}`];
}
