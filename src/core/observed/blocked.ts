/** An attempt of a store or its client to reach something outside a confined run. */
import { joinNames } from '../format.ts';

export interface BlockedAttempt {
  readonly kind: 'connection' | 'lookup' | 'write';
  /** `host:port` or the path of a Unix socket, a host name, or the path of a file. */
  readonly target: string;
  /** The node, service or program that made the attempt, if it is known. */
  readonly by?: string | undefined;
}

export const maxNamed = 5;

const actions = { connection: 'a connection to', lookup: 'a lookup of the host', write: 'a write to' } as const;

export function describeBlocked(attempts: readonly BlockedAttempt[]): string {
  const named = attempts
    .slice(0, maxNamed)
    .map(({ kind, target, by }) => `${actions[kind]} ${target}${by ? ` by ${by}` : ''}`);
  const others = attempts.length > maxNamed ? [`${attempts.length - maxNamed} more`] : [];
  return `harness blocked ${joinNames([...named, ...others])}, because the workload deletes data and must stay inside its run.`;
}
