/**
 * Determines which members of a store (its containers or pods) are nodes, from the entries of `--services` and without
 * starting anything. If the entries do not identify the nodes and their ports, src/campaigns/find-nodes.ts runs
 * discovery to complete them.
 */
import { ignoreErrors, isUsageError } from '../core/errors.ts';
import { serviceLabel } from '../core/ids.ts';
import { parseEntry } from '../protocol/member-entries.ts';
import { type Member, type OpenQuestions, namedMember } from '../protocol/members.ts';
import type { ComposeOrigin, Origin } from '../protocol/origin.ts';
import { membersOf, portsOf } from '../protocol/store-accessors.ts';
import type { StoreSystem, System } from '../protocol/system.ts';
import { assignNodes } from '../store-api/assign-nodes.ts';
import { createStore } from '../store-api/create-store.ts';
import type { DefinedStore } from '../store-api/defined-store.ts';
import { nodeGuesses } from '../stored/compose-nodes.ts';
import { loadProject } from './project-source.ts';

/** The result of applying some entries of `--services` to the members of an origin. */
export interface Draft {
  /**
   * The resulting store. While `open` has questions, every member that might be a node is treated as a node, so the
   * store can be used only for discovery.
   */
  readonly store: StoreSystem;
  readonly open: OpenQuestions | null;
}

/**
 * Reads the project with Compose or from an export, and returns a function that builds a draft from the entries of `--services`. Pass
 * null as the entries if a saved plan has not recorded them.
 * @throws UsageError if the project cannot be tested. The returned function may throw it too.
 */
export async function readComposeOrigin(
  defined: DefinedStore,
  origin: ComposeOrigin,
): Promise<(entries: readonly string[] | null) => Draft> {
  const { requireIsolation } = await import('../environments/docker/compose/refusals.ts');
  const { definition } = defined;
  const whole = await loadProject(origin.files);
  return (entries) => {
    const chosen = entries === null ? { entries: [], guesses: nodeGuesses } : { entries };
    const { members, skipped, nodes, open } = assignNodes({ ...definition, ...origin, ...chosen }, whole.services);
    const project = { ...whole, services: members, skipped };
    requireIsolation(project);
    return { store: createStore(definition, { kind: 'compose', project, nodes }), open };
  };
}

/**
 * Builds a draft from the entries of `--services`. The members are either Kubernetes pods, or those that a saved run
 * has recorded. `found` lists all members, and defaults to the members that `entries` names. `listed` has the entries
 * in the store's definition.
 */
export function draftFromMembers(
  defined: DefinedStore,
  kind: 'pods' | 'recorded',
  entries: readonly string[],
  { found, listed }: { readonly found: readonly Member[]; readonly listed: readonly string[] } = {
    found: entries.map((entry) => namedMember(parseEntry(entry).name)),
    listed: [],
  },
): Draft {
  const { definition } = defined;
  const { members, nodes, open } = assignNodes({ ...definition, entries, listed, skipped: [] }, found);
  return { store: createStore(definition, { kind, members, nodes }), open };
}

/**
 * Resolves a store whose nodes need no discovery, such as the store of a saved run. `entries` are the entries of
 * `--services`, or null if a saved plan has not recorded them.
 */
export async function resolveStore(
  defined: DefinedStore,
  origin: Origin,
  entries: readonly string[] | null,
): Promise<StoreSystem> {
  if (origin.kind === 'launched') return defined.standalone;
  if (origin.kind === 'addresses') return createStore(defined.definition, origin);
  if (origin.kind === 'pods') return draftFromMembers(defined, 'pods', entries ?? []).store;
  return (await readComposeOrigin(defined, origin))(entries).store;
}

/**
 * Returns a variant of `resolveStore` that also works if the Compose files cannot be read. The store can then be used
 * only to check a history, for which it is enough to know the nodes' names and how the test used each node. `names` are
 * the names of the members that were n1, n2, and so on. The list is empty if the run did not record them.
 */
export const resolveToCheck =
  (names: readonly string[]): typeof resolveStore =>
  (defined, origin, entries) =>
    resolveStore(defined, origin, entries).catch((error: unknown) => {
      if (origin.kind !== 'compose' || !isUsageError(error)) throw error;
      // Derive each member's service from its name (`api` from `api-1`), because an entry may name the whole service.
      const found = names.map((name) => ({ ...namedMember(name), service: name.replace(/-\d+$/, '') }));
      const members = names.length === 0 ? undefined : { found, listed: withoutJobs(origin.listed) };
      const recorded = ignoreErrors(() => draftFromMembers(defined, 'recorded', withoutJobs(entries ?? []), members));
      if (recorded === null) throw error;
      return recorded.store;
    });

const withoutJobs = (entries: readonly string[]): readonly string[] =>
  entries.filter((entry) => parseEntry(entry).use !== 'job');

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
