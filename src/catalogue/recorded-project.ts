/** Lets a saved run be checked without its Compose files, as in a CI artifact. */
import { ignoreErrors } from '../core/errors.ts';
import type { ComposeService } from '../protocol/compose-project.ts';
import { parseEntry } from '../protocol/service-entries.ts';
import type { System } from '../protocol/system.ts';
import type { Catalogue } from '../run/plan/catalogue.ts';
import type { Source } from '../run/plan/plan.ts';

/**
 * Replaces each project that Compose could not read by the services that the run has recorded. A check needs only their
 * names and uses. Such a project cannot be started.
 */
export function withRecordedProjects(catalogue: Catalogue, source: Source | undefined): Catalogue {
  const systems = Object.entries(catalogue.systems).map(([name, system]) => {
    const entries = source?.services?.[name] ?? [];
    return [name, ignoreErrors(() => bindEntries(system, entries)) ?? system] as const;
  });
  return { ...catalogue, systems: Object.fromEntries(systems) };
}

function bindEntries(system: System, selection: readonly string[]): System {
  if (system.kind !== 'service' || system.compose?.error === undefined || selection.length === 0) return system;
  const services = selection.map((entry) => outline(parseEntry(entry).name));
  return system.compose.bind({
    files: system.compose.files,
    services,
    skipped: [],
    subnet: null,
    model: {},
    selection,
  });
}

const outline = (name: string): ComposeService => ({
  name,
  service: name,
  origin: name,
  node: null,
  hostname: name,
  aliases: [name],
  address: null,
  ports: [],
  published: {},
  entrypoint: null,
  command: null,
  environment: {},
  user: null,
  workdir: null,
  mounts: [],
  isReadOnly: false,
  extraHosts: [],
  sharingSettings: [],
  restart: { maxRestarts: 0, afterSuccess: false },
  dependencies: [],
});
