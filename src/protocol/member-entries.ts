/** The entries of `--services` and of the field `services`, which say how a test uses each container or pod. */
import { UsageError } from '../core/errors.ts';

export interface MemberEntry {
  readonly name: string;
  /** Nodes get operations and faults, or only faults. A job is no node, and the test waits for it to exit. */
  readonly use: 'operations' | 'faults' | 'job';
  /** The port inside the container. */
  readonly port?: number | undefined;
  /** The role of a node that gets only faults. Default: `defaultRole` of its name. */
  readonly role?: string | undefined;
}

/** Returns the name without its number: `etcd` for `etcd1` and `etcd-2`. */
export const defaultRole = (name: string): string => name.replace(/[\d_.-]+$/, '');

/** @throws UsageError unless the text is `NAME[:PORT][:faults[=ROLE]]` or `NAME:job`. */
export function parseEntry(text: string): MemberEntry {
  const [, name, job, port, faults, role] = /^([^:]+)(?:(:job)|(?::([1-9]\d*))?(:faults(?:=(.+))?)?)$/.exec(text) ?? [];
  if (name === undefined || Number(port) > 65_535)
    throw new UsageError(`Write a service as NAME, NAME:PORT, NAME:faults or NAME:job; got ${JSON.stringify(text)}.`);
  const use = job === undefined ? (faults === undefined ? 'operations' : 'faults') : 'job';
  return { name, use, port: port === undefined ? undefined : Number(port), role };
}

export function formatEntry({ name, use, port, role = defaultRole(name) }: MemberEntry): string {
  const suffix = use === 'operations' ? '' : `:${use}${role === defaultRole(name) ? '' : `=${role}`}`;
  return `${name}${port === undefined ? '' : `:${port}`}${suffix}`;
}
