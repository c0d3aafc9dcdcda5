/**
 * Labels that identify the owner of containers, networks and volumes. Everything that a run creates is labelled with
 * the name of the run and its owner: pid, start time, machine, boot and pid namespace. Others may only remove it if the
 * owner is known to be dead.
 */
import { hostname } from 'node:os';
import type { Liveness, PidScope, ProcessIdentity } from '../real/process-table.ts';
import { compareScopes, checkLiveness, ownIdentity, pidScope } from '../real/process-table.ts';

export interface Owner {
  readonly process: ProcessIdentity;
  readonly scope: PidScope;
  /** The host name of its machine, for messages. */
  readonly host: string;
}

export type Labels = { readonly [name: string]: string };

const prefix = 'harness.owner.';

/** The name of the run. Nothing without this label is ever removed. */
export const runLabel = 'harness.run';

/** This process. */
export const ownOwner = (): Owner => ({ process: ownIdentity(), scope: pidScope(), host: hostname() });

export const labelsOf = (run: string, { process: { pid, startedAt }, scope, host }: Owner): Labels => ({
  [runLabel]: run,
  [`${prefix}pid`]: String(pid),
  [`${prefix}started`]: startedAt,
  [`${prefix}machine`]: scope.machine,
  [`${prefix}boot`]: scope.boot,
  [`${prefix}namespace`]: scope.namespace,
  [`${prefix}host`]: host,
});

/** Null if a label is missing, so the owner is unknown. */
export function ownerIn(labels: Labels): Owner | null {
  const of = (name: string): string => labels[`${prefix}${name}`] ?? '';
  const pid = Number(of('pid'));
  const [startedAt, boot, namespace] = ['started', 'boot', 'namespace'].map(of);
  // A machine without an id is identified by its host name. Version 0.1.0 left the label empty in that case.
  const machine = labels[`${prefix}machine`] === '' ? of('host') : of('machine');
  if (!Number.isInteger(pid) || pid < 2 || !startedAt || !machine || !boot || !namespace) return null;
  return { process: { pid, startedAt }, scope: { machine, boot, namespace }, host: of('host') };
}

/** The point of view from which an owner is judged. */
export interface Vantage {
  readonly scope: PidScope;
  /**
   * Whether the engine is on another machine. Then it may be shared with copies of this virtual machine, which have the
   * same id.
   */
  readonly remote: boolean;
}

/** `unknown`: the owner belongs to another machine or pid namespace, or the process table could not be read. */
export function fateOf(owner: Owner | null, { scope: here, remote }: Vantage): Liveness {
  if (owner === null) return 'unknown';
  const scope = compareScopes(owner.scope, here);
  // No process outlives a restart of its machine; containers do.
  if (scope === 'rebooted') return remote ? 'unknown' : 'dead';
  return scope === 'same' ? checkLiveness(owner.process) : 'unknown';
}
