/**
 * Hashes the sources of exported images, such as a Dockerfile, so that a stale export is not tested in place of the
 * current code.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { parseEnv } from 'node:util';
import { ignoreErrors } from '../../core/errors.ts';
import { type HashedSources, listImageUses } from './export-format.ts';
import { findChangedFile, hashFiles } from './source-files.ts';
import type { Sources } from './list-sources.ts';
import type { ImageRequest } from './unpacked-image.ts';

/** Returns the folder to which source paths are relative, so that they also work in another checkout. */
const baseOf = (request: ImageRequest): string =>
  'project' in request ? dirname(request.project.files[0] as string) : (request.build ?? process.cwd());

/** Hashes the source files and variables. `file` is the path of the export itself, which is excluded. */
export function hashSources({ files, variables }: Sources, request: ImageRequest, file: string): HashedSources {
  const base = baseOf(request);
  return {
    uses: listImageUses(request),
    files: files.map((source) => hashFiles(source, base, resolve(file))),
    variables: Object.fromEntries(variables.map((name) => [name, hashVariable(name, base)])),
  };
}

/**
 * Names a file or variable that has changed since the export, such as `the variable CACHE`. Missing ones are ignored.
 */
export function findChangedSource(hashed: HashedSources, request: ImageRequest, file: string): string | undefined {
  const base = baseOf(request);
  for (const [name, hash] of Object.entries(hashed.variables))
    if ((hashVariable(name, base) ?? hash) !== hash) return `the variable ${name}`;
  for (const files of hashed.files) {
    const path = findChangedFile(files, base, resolve(file));
    if (path !== undefined) return relative('.', path);
  }
  return undefined;
}

/** Returns null for a variable that is unset or empty. Like Compose, this prefers the environment to the file .env. */
function hashVariable(name: string, base: string): string | null {
  const fromFile = ignoreErrors(() => parseEnv(readFileSync(join(base, '.env'), 'utf8')));
  const value = process.env[name] ?? fromFile?.[name] ?? '';
  return value === '' ? null : createHash('sha256').update(value).digest('hex');
}
