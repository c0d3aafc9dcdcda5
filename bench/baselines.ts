/**
 * Throughput per CPU second: the baseline, measured on the machine in docs/benchmarks.md, and the project's target. If
 * a change improves a figure, commit the new baseline.
 */
export const baselines: {
  readonly [name in 'driver' | 'client' | 'simulator' | 'realtime' | 'explore']: {
    readonly perCpuSecond: number;
    readonly target: number;
  };
} = {
  driver: { perCpuSecond: 163_400, target: 50_000 },
  client: { perCpuSecond: 45_900, target: 5_000 },
  simulator: { perCpuSecond: 212_800, target: 100_000 },
  realtime: { perCpuSecond: 299, target: 100 },
  explore: { perCpuSecond: 6.1, target: 5 },
};
