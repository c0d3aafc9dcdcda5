/** A measurement: the amount of work done, and the wall-clock and CPU time it took. */
export interface Figure {
  readonly name: string;
  readonly unit: string;
  readonly count: number;
  readonly seconds: number;
  /** CPU time of all threads of this process. More reliable than wall-clock time on a busy machine. */
  readonly cpuSeconds: number;
}

export async function measure(name: string, unit: string, work: () => Promise<number>): Promise<Figure> {
  const start = performance.now();
  const cpu = process.cpuUsage();
  const count = await work();
  const { user, system } = process.cpuUsage(cpu);
  return { name, unit, count, seconds: (performance.now() - start) / 1e3, cpuSeconds: (user + system) / 1e6 };
}

export const perSecond = ({ count, seconds }: Figure): number => count / seconds;

export const perCpuSecond = ({ count, cpuSeconds }: Figure): number => count / cpuSeconds;
