import { UsageError } from '../../src/core/errors.ts';
import { milliseconds, type Duration } from '../../src/core/time.ts';
import type { SystemOptions } from '../../src/protocol/protocol.ts';
import { numberOptions, type PlantedBugs, plantedBugs } from '../../src/protocol/system-options.ts';
import type { OptionDefinition } from '../../src/protocol/system.ts';
import type { BugName } from './bugs.ts';

const onOff = (name: string, summary: string): OptionDefinition => ({
  name,
  summary,
  fallback: 'on',
  choices: ['on', 'off'],
});

export const options: readonly OptionDefinition[] = [
  { name: 'read', summary: 'Read quorum size R; 0 means a majority.', fallback: 0, range: [0, 99] },
  { name: 'write', summary: 'Write quorum size W; 0 means a majority.', fallback: 0, range: [0, 99] },
  {
    name: 'versions',
    summary: "How versions are ordered: stamp uses ABD's logical timestamps, wall-clock is last-write-wins.",
    fallback: 'stamp',
    choices: ['stamp', 'wall-clock'],
  },
  onOff('writeBack', 'Whether a read writes its result back to W replicas before returning it.'),
  onOff('readRepair', 'Whether a read sends the newest version to replicas that returned an older one.'),
  onOff('handoff', 'Whether a coordinator keeps hints for unreachable replicas and delivers missed writes later.'),
  onOff('antiEntropy', 'Whether pairs of replicas periodically compare and exchange their versions.'),
  {
    name: 'resend',
    summary: 'Retransmission interval in milliseconds.',
    fallback: 100,
    unit: 'ms',
    range: [1, 60_000],
  },
  {
    name: 'timeout',
    summary: 'Milliseconds that a coordinator waits for a quorum.',
    fallback: 1000,
    unit: 'ms',
    range: [1, 600_000],
  },
  {
    name: 'repairInterval',
    summary: 'Interval of hinted handoff and anti-entropy, in milliseconds.',
    fallback: 200,
    unit: 'ms',
    range: [1, 600_000],
  },
  {
    name: 'batch',
    summary: 'Maximum number of keys in a handoff or anti-entropy message.',
    fallback: 100,
    range: [1, 10_000],
    explored: [20],
  },
  {
    name: 'compactEvery',
    summary: 'Number of obsolete records after which a node compacts its log.',
    fallback: 1000,
    range: [1, 1_000_000],
    explored: [5, 50],
  },
];

/** The parsed options of a run. N, R and W are defined as in Dynamo, section 4.5. */
export interface Settings {
  readonly n: number;
  readonly r: number;
  readonly w: number;
  readonly versions: 'stamp' | 'wall-clock';
  readonly writeBack: boolean;
  readonly readRepair: boolean;
  readonly handoff: boolean;
  readonly antiEntropy: boolean;
  readonly resend: Duration;
  readonly timeout: Duration;
  readonly repairInterval: Duration;
  readonly batch: number;
  readonly compactEvery: number;
  readonly bugs: PlantedBugs<BugName>;
}

/** @throws UsageError if a quorum is larger than the cluster. */
export function parseSettings(given: SystemOptions, n: number): Settings {
  const valueOf = (name: string) =>
    given.values[name] ?? options.find((option) => option.name === name)?.fallback ?? null;
  const number = numberOptions(options, given);
  const isOn = (name: string): boolean => valueOf(name) === 'on';
  const quorum = (name: string): number => {
    const size = number(name);
    if (size <= n) return size === 0 ? Math.floor(n / 2) + 1 : size;
    throw new UsageError(
      `quorum: ${name}=${size} exceeds the number of nodes (${n}). Set it to ${n} or less, or raise --node-count.`,
    );
  };
  return {
    n,
    r: quorum('read'),
    w: quorum('write'),
    versions: valueOf('versions') as Settings['versions'],
    writeBack: isOn('writeBack'),
    readRepair: isOn('readRepair'),
    handoff: isOn('handoff'),
    antiEntropy: isOn('antiEntropy'),
    resend: milliseconds(number('resend')),
    timeout: milliseconds(number('timeout')),
    repairInterval: milliseconds(number('repairInterval')),
    batch: number('batch'),
    compactEvery: number('compactEvery'),
    bugs: plantedBugs(given),
  };
}

/** Whether every read quorum overlaps every write quorum, and so includes the latest write (Gifford 1979). */
export const quorumsOverlap = ({ n, r, w }: Pick<Settings, 'n' | 'r' | 'w'>): boolean => r > n - w;
