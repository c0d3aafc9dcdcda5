/**
 * Throughput per CPU second: the baseline, measured on the machine in bench/README.md, and the project's target. If
 * a change improves a figure, commit the new baseline.
 */
export const baselines: {
  readonly [name in 'driver' | 'client' | 'simulator' | 'realtime' | 'explore']: {
    readonly perCpuSecond: number;
    readonly target: number;
  };
} = {
  driver: { perCpuSecond: 40_500, target: 50_000 },
  client: { perCpuSecond: 20_500, target: 5_000 },
  simulator: { perCpuSecond: 59_200, target: 100_000 },
  realtime: { perCpuSecond: 92, target: 100 },
  explore: { perCpuSecond: 4.8, target: 5 },
};
