/** Bundles a program whose sources were changed by a mutation, without touching the sources. */
import { readFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { build } from 'rolldown';

export interface Program {
  /** The repository root. */
  readonly root: string;
  /** The program's entry point, relative to `root`. */
  readonly source: string;
  /** The path of the bundle to write. */
  readonly output: string;
}

/** A source edit that replaces the text `from` with `to`. The file must contain `from` exactly once. */
export interface Edit {
  /** The path of the file, relative to the repository root. */
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

/**
 * Bundles the program with the edits applied. Throws if an edit does not match its file, or if the file is not part of
 * the program.
 */
export async function bundleMutated({ root, source, output }: Program, edits: readonly Edit[]): Promise<void> {
  const waiting = new Set(edits.map(({ file }) => file));
  const load = (id: string): { code: string; moduleType: 'ts' } | null => {
    const file = relative(root, id).replaceAll(sep, '/');
    if (!waiting.delete(file)) return null;
    const fileEdits = edits.filter((edit) => edit.file === file);
    return { code: fileEdits.reduce(applyEdit, readFileSync(id, 'utf8')), moduleType: 'ts' };
  };
  await build({
    cwd: root,
    input: source,
    platform: 'node',
    transform: { target: 'node26' },
    resolve: { alias: { 'knossos-ts': join(root, 'knossos-ts/src/index.ts') } },
    // Protocols never load the code that exports images, which would pull in dockerode's native addons.
    external: [/^node:/, /\/engine-images\.ts$/],
    logLevel: 'silent',
    plugins: [{ name: 'mutation', load }],
    output: { file: output, format: 'es', codeSplitting: false },
  });
  const [unused] = waiting;
  if (unused !== undefined) throw new Error(`A mutation edits ${unused}, which is not part of ${source}.`);
}

/** Throws unless the code contains the text to replace exactly once. */
export function applyEdit(code: string, { file, from, to }: Edit): string {
  const parts = code.split(from);
  if (parts.length === 2) return parts.join(to);
  throw new Error(
    `A mutation expects this text exactly once in ${file}, but it occurs ${parts.length - 1} times:\n${from}`,
  );
}
