/**
 * The systems, workloads and nemeses that can be run, by name. The CLI passes a catalogue in, so the harness never
 * imports a registry.
 */
import { unknownName } from '../../core/suggest.ts';
import type { ProgramWorkload, Workload } from '../../generators/workload.ts';
import type { Nemesis } from '../../nemesis/nemesis.ts';
import type { System } from '../../protocol/system.ts';

export type Named<T> = { readonly [name: string]: T };

export interface Catalogue<S = System> {
  readonly systems: Named<S>;
  /** Why some of the stores cannot run, such as a Compose file that was rejected. The other systems still can. */
  readonly unusable?: ReadonlyMap<string, Error>;
  readonly workloads: Named<Workload>;
  readonly nemeses: Named<Nemesis>;
}

/** Looks up a name. Throws a UsageError that suggests the nearest match if it is unknown. */
export function find<T>(kind: string, name: string, entries: Named<T>): T {
  const found = Object.hasOwn(entries, name) ? entries[name] : undefined;
  if (found === undefined) throw unknownName(kind, name, Object.keys(entries));
  return found;
}

/** Looks up a system to plan a run. Also throws if it is unusable. */
export function findSystem(name: string, { systems, unusable }: Catalogue): System {
  const error = unusable?.get(name);
  if (error !== undefined) throw error;
  return find('system', name, systems);
}

/** Returns the system as this workload uses it. The client and the claim of a node program depend on the workload. */
export const systemFor = (system: System, workload: Workload | ProgramWorkload): System =>
  system.kind === 'program' && 'api' in workload ? system.withApi(workload.api) : system;
