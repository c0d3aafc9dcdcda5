/** Takes a store's Compose project from Compose, or from the export that HARNESS_EXPORT names. Both are loaded on demand. */
import { findExportPath } from '../environments/os/export-path.ts';
import type { ExportedProject } from '../environments/unpacked-images/export-format.ts';
import type { ComposeProject } from '../protocol/compose-project.ts';

export async function loadProject(files: readonly string[]): Promise<ComposeProject> {
  const file = findExportPath();
  if (file === undefined)
    return await (await import('../environments/docker/compose/read-project.ts')).readProject(files);
  return await (await import('../environments/unpacked-images/read-export.ts')).readExportedProject(file, files);
}

/** Returns undefined unless an export of a Compose project is in use. */
export async function findExportedProject(): Promise<ExportedProject | undefined> {
  const file = findExportPath();
  if (file === undefined) return undefined;
  return (await (await import('../environments/unpacked-images/read-export.ts')).readManifest(file)).project;
}
