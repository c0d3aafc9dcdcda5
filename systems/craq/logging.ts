/** Formats the lines of a node's diagnostic log. */
import type { NodeId } from '../../src/core/ids.ts';
import { brief } from '../../src/core/json.ts';
import type { Configuration } from './configuration.ts';
import type { Entry } from './messages.ts';
import type { Store, Version } from './store.ts';

/** Describes the state that a node recovered from disk. */
export const formatRecovery = (store: Store): string =>
  `restarted in epoch ${store.configuration.epoch}; log ends at entry ${store.last}, committed up to entry ${store.committed}`;

export function formatEntry({ seq, change }: Entry): string {
  const entry = `entry ${seq}`;
  if (change.kind === 'open-session') return `${entry}: open session ${seq}`;
  const origin = `session ${change.session}, sequence ${change.sequence}`;
  return `${entry}: ${change.kind === 'version' ? `${change.key} = ${brief(change.value)}` : 'failed cas'}, ${origin}`;
}

export const formatVersion = (version: Version | null): string =>
  version === null ? 'null' : `${brief(version.value)} from entry ${version.seq}`;

export const formatRead = (store: Store, key: string, version: Version | null): string =>
  `read ${key} = ${formatVersion(version)}; committed up to entry ${store.committed}`;

export function formatConfiguration(now: Configuration, before: Configuration): string {
  const chain = `chain of epoch ${now.epoch}`;
  if (now.epoch > before.epoch) return `${chain} is ${now.chain.join(' ')}`;
  if (now.active && !before.active) return `${chain} is active`;
  return now.excluded.length === 0 ? 'no nodes are excluded' : `excluded from the chain: ${now.excluded.join(' ')}`;
}

/** Describes a reconfiguration. `isSilent` reports whether the manager itself has lost contact with a node. */
export function formatDecision(now: Configuration, next: Configuration, isSilent: (node: NodeId) => boolean): string {
  if (next.epoch === now.epoch)
    return next.active && !now.active ? 'activating the chain' : 'updating the excluded nodes';
  const reason = (node: NodeId): string => {
    if (next.excluded.includes(node)) return 'requested by an operator';
    return isSilent(node) ? 'missed heartbeats' : 'unreachable from its predecessor';
  };
  const removed = now.chain.filter((node) => !next.chain.includes(node));
  const joining = next.chain.filter((node) => !now.chain.includes(node));
  return [
    ...removed.map((node) => `removing ${node} from the chain: ${reason(node)}`),
    ...joining.map((node) => `adding ${node} to the chain`),
  ].join('; ');
}
