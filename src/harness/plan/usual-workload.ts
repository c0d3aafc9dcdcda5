import { UsageError } from '../../core/errors.ts';
import type { System } from '../../protocol/system.ts';
import type { Catalogue } from './catalogue.ts';
import { workloadFallbacks } from './options.ts';
import { supportedBy, unsupported } from './support.ts';

/**
 * Returns the first workload that the system supports. If there is none, throws a UsageError that lists what each
 * workload needs.
 */
export function defaultWorkload(
  system: Pick<System, 'name' | 'operations' | 'transactions'>,
  workloads: Catalogue['workloads'],
): string {
  const needs = Object.entries(workloads).map(([name, workload]) => ({
    name,
    workload,
    values: workloadFallbacks(workload, system),
  }));
  const first = needs.find(({ workload, values }) => unsupported(workload, system, values).length === 0);
  if (first !== undefined) return first.name;
  const all = needs
    .map(({ name, workload, values }) => `${name} (${workload.functions(values).join(', ')})`)
    .join('; ');
  throw new UsageError(
    `No workload can test ${system.name}, which supports only ${supportedBy(system).join(', ')}. Implement the functions of one of these workloads: ${all}.`,
  );
}
