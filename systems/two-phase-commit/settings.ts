import { milliseconds, type Duration } from '../../src/core/time.ts';
import type { SystemOptions } from '../../src/protocol/protocol.ts';
import { numberOptions, type PlantedBugs, plantedBugs } from '../../src/protocol/system-options.ts';
import type { OptionDefinition } from '../../src/protocol/system.ts';
import type { BugName } from './bugs.ts';

export const options: readonly OptionDefinition[] = [
  {
    name: 'resend',
    summary: 'Interval in milliseconds for retransmitting messages and requesting missing decisions.',
    fallback: 100,
    unit: 'ms',
    range: [1, 60_000],
  },
  {
    name: 'timeout',
    summary: 'Milliseconds that a coordinator waits for votes and that a read waits for a lock.',
    fallback: 600,
    unit: 'ms',
    range: [1, 600_000],
  },
  {
    name: 'batch',
    summary: 'Maximum number of transactions in one message.',
    fallback: 100,
    range: [1, 10_000],
    explored: [3],
  },
  {
    name: 'maxOpen',
    summary: 'Maximum number of unfinished transactions per coordinator; further ones are rejected.',
    fallback: 1000,
    range: [1, 1_000_000],
    explored: [100],
  },
  {
    name: 'compactEvery',
    summary: 'Number of obsolete records after which a node compacts its log.',
    fallback: 1000,
    range: [1, 1_000_000],
    explored: [5, 50],
  },
];

/** The parsed options of a run. */
export interface Settings {
  readonly resend: Duration;
  readonly timeout: Duration;
  readonly batch: number;
  readonly maxOpen: number;
  readonly compactEvery: number;
  readonly bugs: PlantedBugs<BugName>;
}

export function parseSettings(given: SystemOptions): Settings {
  const number = numberOptions(options, given);
  return {
    resend: milliseconds(number('resend')),
    timeout: milliseconds(number('timeout')),
    batch: number('batch'),
    maxOpen: number('maxOpen'),
    compactEvery: number('compactEvery'),
    bugs: plantedBugs(given),
  };
}
