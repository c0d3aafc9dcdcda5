/**
 * Decides which members of a store are nodes, from `--services` and the definition. Where those leave a choice open,
 * every candidate becomes a node, so that discovery can start it and try the client on it.
 */
import { UsageError } from '../core/errors.ts';
import { groupBy } from '../core/group-by.ts';
import type { NodeId } from '../core/ids.ts';
import { unknownName } from '../core/suggest.ts';
import {
  type Candidate,
  type Member,
  type MemberNode,
  type OpenQuestions,
  isJob,
  noPort,
  type NodeGuesses,
} from '../protocol/members.ts';
import { type MemberEntry, defaultRole, parseEntry } from '../protocol/member-entries.ts';
import type { StoreDefinition, StoreRole } from './definition.ts';

/** What the user has said about the members. */
export interface Selection extends Pick<StoreDefinition, 'roles' | 'ports'> {
  /** The entries of `--services`, as the user typed them or as discovery found them. */
  readonly entries: readonly string[];
  /** The entries of the definition's field `services`. If `entries` lists any nodes, it takes precedence. */
  readonly listed: readonly string[];
  /** The names of the members that are not started. */
  readonly skipped: readonly string[];
  /**
   * Name-based rules that choose the nodes and ports that the user has not specified, instead of discovery. Set only for
   * a plan that an earlier release saved without its nodes.
   */
  readonly guesses?: NodeGuesses | undefined;
}

export interface Assignment<M extends Member> {
  /** The members that run, the nodes first. */
  readonly members: readonly M[];
  readonly skipped: readonly M[];
  readonly nodes: readonly MemberNode[];
  /** Null if the selection decides everything, so that no discovery is needed. */
  readonly open: OpenQuestions | null;
}

interface Group {
  readonly name: string;
  readonly role: StoreRole;
  readonly members: readonly MemberEntry[];
}

/** @throws UsageError if the selection names an unknown member or a published port. */
export function assignNodes<M extends Member>(store: Selection, found: readonly M[]): Assignment<M> {
  const { guesses } = store;
  const skipped = select(found, store.skipped);
  const started = found.filter((member) => !skipped.includes(member));
  const given = expand(started, store.entries);
  const own = expand(started, store.listed);
  const all = started.map((member): M =>
    [...given, ...own].some(({ name, use }) => name === member.name && use === 'job') || guesses?.isJob(member) === true
      ? { ...member, exits: true }
      : member,
  );
  const find = ({ name }: MemberEntry): M => all.find((one) => one.name === name) as M;
  const listed = [given, own].map((list) => list.filter(({ use }) => use !== 'job')).find((list) => list.length > 0);
  const isListed = listed !== undefined || store.roles !== undefined;
  const servers = all.filter((one) => !isJob(one, all));
  const groups =
    store.roles === undefined
      ? groupByUse(
          listed ?? (guesses?.chooseNodes(servers) ?? servers.filter((one) => one.hasNoAddress !== true)).map(toEntry),
        )
      : groupByRole(store.roles, all, listed ?? []);
  const hasRoles = store.roles !== undefined || groups.length > 1;
  const entries = groups.flatMap(({ name, role, members }) => {
    const nodes = members.map(find);
    const declared = nodes.map((node) => guesses?.portsOf(node, nodes) ?? node.ports);
    const wanted = (role.ports ?? store.ports)?.client;
    return members.map((entry, index) => {
      requireInnerPort(entry.port ?? wanted, entry.port === undefined ? nodes : [find(entry)]);
      const chosen = isListed || guesses ? choosePort(entry, role, wanted, declared[index] ?? [], declared) : null;
      const candidate = chosen ?? { ...entry, port: wanted, isOpen: true };
      return { candidate, port: candidate.port ?? declared[index]?.[0] ?? noPort, role: hasRoles ? name : undefined };
    });
  });
  const candidates = entries.map(({ candidate }) => candidate);
  const nodes = candidates.map(find);
  if (candidates.every(({ use }) => use !== 'operations'))
    throw new UsageError('No service of the Compose file gets operations. List the nodes, as in --services kv1,kv2.');
  const twice = nodes.find((member, index) => nodes.indexOf(member) < index);
  if (twice !== undefined) throw new UsageError(`The service ${twice.name} has two roles. Remove it from one of them.`);
  return {
    members: [...nodes, ...all.filter((member) => !nodes.includes(member))].map((member, index) => ({
      ...member,
      node: index < nodes.length ? (`n${index + 1}` as NodeId) : null,
      dependencies: member.dependencies.filter((dependency) => all.some(({ name }) => name === dependency.service)),
    })),
    skipped,
    nodes: entries.map(({ candidate: { name, use }, port, role }) => ({
      member: name,
      port,
      serves: use === 'operations',
      role,
    })),
    open: guesses === undefined && candidates.some((one) => one.isOpen) ? { isListed, candidates } : null,
  };
}

const toEntry = ({ name }: Member): MemberEntry => ({ name, use: 'operations' });

/** The built-in targets of `--nemesis kill:TARGET`. A role with one of these names would shadow the target. */
export const reservedRoles: RegExp = /^(?:one|minority|majority|all|primary|zone|n\d+)$/;

const roleOf = ({ name, role = defaultRole(name) }: MemberEntry): string =>
  role === '' || role === 'data' || reservedRoles.test(role) ? `${role}-service`.replace(/^-/, '') : role;

/** The nodes that get operations come first. Each kind of the other nodes has a role of its own. */
function groupByUse(entries: readonly MemberEntry[]): readonly Group[] {
  const others = groupBy(
    entries.filter(({ use }) => use === 'faults'),
    roleOf,
  );
  return [
    { name: 'data', role: {}, members: entries.filter(({ use }) => use === 'operations') },
    ...[...others].map(([name, members]) => ({ name, role: {}, members })),
  ];
}

/** The roles list the nodes, so `listed` can only add details. */
function groupByRole(
  roles: NonNullable<Selection['roles']>,
  all: readonly Member[],
  listed: readonly MemberEntry[],
): readonly Group[] {
  const groups = Object.entries(roles).map(([name, role]) => ({
    name,
    role,
    members: expand(all, role.services ?? []).map((own) => listed.find((entry) => entry.name === own.name) ?? own),
  }));
  const stray = listed.find((entry) => groups.every(({ members }) => !members.includes(entry)));
  if (stray === undefined) return groups;
  throw new UsageError(`The service ${stray.name} has no role. Add it to roles, or remove it from --services.`);
}

/** Parses the entries, and returns one per container. The first entry that matches a container applies. */
const expand = (all: readonly Member[], texts: readonly string[]): readonly MemberEntry[] =>
  texts
    .map(parseEntry)
    .flatMap((entry) => select(all, [entry.name]).map(({ name }) => ({ ...entry, name })))
    .filter(({ name }, index, entries) => entries.findIndex((entry) => entry.name === name) === index);

/** Returns the members with these names, in the order of the names. A final `*` matches any text. */
function select<M extends Member>(all: readonly M[], names: readonly string[]): readonly M[] {
  const found = names.flatMap((wanted) => {
    const matches = all.filter(({ name, service }) =>
      wanted.endsWith('*') ? name.startsWith(wanted.slice(0, -1)) : [name, service].includes(wanted),
    );
    if (matches.length === 0) throw unknownName('service', wanted, [...new Set(all.map(({ service }) => service))]);
    return matches;
  });
  return [...new Set(found)];
}

function requireInnerPort(wanted: number | undefined, nodes: readonly Member[]): void {
  const inner = nodes.map(({ published }) => published[String(wanted)]).find((port) => port !== undefined);
  if (inner !== undefined && !nodes.some(({ ports }) => ports.some((port) => port === wanted)))
    throw new UsageError(`${wanted} is a published port. Give the port inside the container, which is ${inner}.`);
}

/**
 * Applies the definition's port to a listed node, which declares the ports `own`. If some nodes of its role declare
 * `wanted`, a node that declares only other ports gets no operations.
 */
function choosePort(
  entry: MemberEntry,
  role: StoreRole,
  wanted: number | undefined,
  own: readonly number[],
  declared: readonly (readonly number[])[],
): Candidate {
  const use = role.serves === false ? 'faults' : entry.use;
  if (entry.port !== undefined) return { ...entry, use, isOpen: false };
  if (entry.use === 'faults') return { ...entry, port: own[0], isOpen: false };
  // A node that waits for the setup cannot be asked.
  if (wanted === undefined && (use === 'faults' || (role.afterSetup === true && own.length > 0)))
    return { ...entry, use, port: own[0], isOpen: false };
  if (wanted === undefined) return { ...entry, isOpen: true };
  const lacks = (ports: readonly number[]): boolean =>
    ports.length > 0 && !ports.includes(wanted) && declared.flat().includes(wanted);
  if (lacks(own)) return { ...entry, use: role.serves === true ? use : 'faults', port: own[0], isOpen: false };
  return { ...entry, use, port: wanted, isOpen: use === 'operations' && own.length === 0 && declared.some(lacks) };
}
