/** Prepares the examples of docs/guides/node-programs.md in a temporary project. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { execa } from 'execa';
import { TempProject } from './temp-project.ts';

export const guide: string = readFileSync(new URL('../../docs/guides/node-programs.md', import.meta.url), 'utf8');

export function projectWithExamples(): TempProject {
  const project = new TempProject();
  cpSync(new URL('../../examples/programs', import.meta.url), project.folder, { recursive: true });
  return project;
}

export async function buildRaft(project: TempProject, executable: string): Promise<void> {
  await execa('go', ['build', '-o', executable, 'raft.go'], { cwd: project.folder });
}

/** Applies the guide's diff to raft.go. */
export function fixRaft(project: TempProject): void {
  const lines = (/^```diff\n(.*?)^```$/ms.exec(guide)?.[1] ?? '').split(/^/m);
  const side = (sign: string): string => lines.flatMap((line) => (line.startsWith(sign) ? line.slice(1) : [])).join('');
  const parts = readFileSync(project.path('raft.go'), 'utf8').split(side('-'));
  if (parts.length !== 2) throw new Error("The lines that the guide's diff removes must occur once in raft.go.");
  writeFileSync(project.path('raft.go'), parts.join(side('+')));
}
