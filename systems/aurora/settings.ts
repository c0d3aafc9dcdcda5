/** Aurora as a preset of primary-backup replication, and its planted bugs. */
import type { SystemOptions } from '../../src/protocol/protocol.ts';
import { type Settings, options as machineOptions, parseSettings } from '../primary-backup/settings.ts';
import { type OptionTable, readSettings } from '../shared/declarations.ts';

const { copies: _copies, replicate: _replicate, failover: _failover, ...tunable } = machineOptions;

/** The options of primary-backup replication that remain configurable in the Aurora preset. */
export const options: OptionTable = tunable;

export const bugs = {
  'fence-two': {
    summary: 'A new primary fences two nodes instead of three, so it can miss all four copies of a write.',
    nemeses: ['kill', 'partition'],
  },
  'ack-at-three': {
    summary:
      'A write commits on three nodes instead of four, so the three nodes that a new primary fences can miss it.',
    nemeses: ['partition'],
  },
  'replica-applies-uncommitted': {
    summary: 'A backup applies entries when they arrive, so it serves values that a view change then discards.',
    nemeses: ['partition'],
  },
  'read-without-token': {
    summary:
      'A backup ignores the session token, so a client can read values older than those it has already read or written.',
    nemeses: ['partition'],
  },
} as const;

/** Returns the primary-backup settings for Aurora, with the quorums of Verbitski et al. 2017, section 2.1. */
export function parseAuroraSettings(given: SystemOptions): Settings {
  const planted = readSettings({}, bugs, given).bugs;
  return {
    ...parseSettings({ ...given, values: { ...given.values, copies: 'majority' } }, 'aurora'),
    reads: 'local',
    writeQuorum: () => (planted.has('ack-at-three') ? 3 : 4),
    fenceQuorum: () => (planted.has('fence-two') ? 2 : 3),
  };
}
