import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import type { TempProject } from './temp-project.ts';

/**
 * Links .tools/node in the project to a mount point, and returns the shell command that mounts this Node there. Some
 * builds of Node load their libraries from beside their program, so the whole installation is mounted.
 */
export function prepareNodeMount(project: TempProject): string {
  const installation = dirname(dirname(process.execPath));
  mkdirSync(project.path('.tools/installation'), { recursive: true });
  rmSync(project.path('.tools/node'), { force: true });
  symlinkSync(join('installation', relative(installation, process.execPath)), project.path('.tools/node'));
  return `mount --bind '${installation}' .tools/installation;`;
}
