/** Gives a store the nodes that a run has recorded, without reading Compose files or contacting a cluster. */
import { ignoreErrors } from '../core/errors.ts';
import { outlineProject, outlineService } from '../protocol/compose-project.ts';
import { parseEntry } from '../protocol/member-entries.ts';
import type { StoreSystem } from '../protocol/system.ts';
import type { Catalogue } from '../run/plan/catalogue.ts';
import type { Source } from '../run/plan/plan.ts';

/**
 * Replaces each project that Compose could not read by the services that the run has recorded. A check needs only their
 * names and uses. Such a project cannot be started.
 */
export function withRecordedProjects(catalogue: Catalogue, source: Source | undefined): Catalogue {
  const systems = Object.entries(catalogue.systems).map(([name, system]) => {
    const entries = source?.services?.[name] ?? [];
    const isUnread = system.kind === 'service' && system.compose?.error !== undefined && entries.length > 0;
    return [name, (isUnread ? ignoreErrors(() => bindEntries(system, entries)) : null) ?? system] as const;
  });
  return { ...catalogue, systems: Object.fromEntries(systems) };
}

/** Gives the store of a run on Kubernetes its nodes. Only the environment contacts the cluster. */
export function withPods(catalogue: Catalogue, { services = {} }: Source): Catalogue {
  const systems = Object.entries(services).flatMap(([name, entries]) => {
    const system = catalogue.systems[name];
    return system?.kind === 'service' ? [[name, bindEntries(system, entries)] as const] : [];
  });
  return { ...catalogue, systems: { ...catalogue.systems, ...Object.fromEntries(systems) } };
}

function bindEntries(system: StoreSystem, selection: readonly string[]): StoreSystem {
  const services = selection.map((entry) => outlineService(parseEntry(entry).name));
  return system.bind?.({ ...outlineProject(services, selection), files: system.compose?.files ?? [] }) ?? system;
}
