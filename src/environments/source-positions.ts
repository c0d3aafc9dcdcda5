/** Translates the positions in stack traces of compiled programs to positions in the sources. */
import { readFileSync } from 'node:fs';
import { type SourceMapPayload, type SourceOrigin, SourceMap } from 'node:module';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ignoreErrors } from '../core/errors.ts';

/**
 * Replaces the positions in a stack trace with source positions, relative to the package root. Requires a source map
 * next to the compiled file.
 */
export function mapStackToSources(stack: string): string {
  const maps = new SourceMaps();
  return stack.replace(/(file:\/\/[^\s()]+):(\d+):(\d+)/g, (position, url: string, line: string, column: string) => {
    return maps.translate({ path: fileURLToPath(url), line, column }) ?? position;
  });
}

/**
 * Returns the position at which a system's code threw, such as `systems/raft/node.ts:120:7`. If the harness (in an
 * assertion, for example) or a package threw the error, returns the position at which the system called that code.
 * Returns null if the stack has no frame of the system.
 */
export function findSystemPosition(error: unknown): string | null {
  const lines = error instanceof Error ? (error.stack?.split('\n') ?? []) : [];
  const maps = new SourceMaps();
  for (const frame of lines.flatMap(parseFrame)) {
    const { path, line, column } = frame;
    const position = maps.translate(frame) ?? `${shortenPath(path)}:${line}:${column}`;
    const isOurs = path.startsWith(packageRoot) && /^(?:knossos-ts\/)?src\//.test(position);
    if (!isOurs && !position.includes('node_modules/')) return position;
  }
  return null;
}

interface Frame {
  readonly path: string;
  readonly line: string;
  readonly column: string;
}

/** The package root, which contains the systems and the bundled programs. */
const packageRoot = fileURLToPath(new URL('../../', import.meta.url));

function parseFrame(text: string): readonly Frame[] {
  const [, url, line, column] = /^ +at (?:.* \()?((?:file:\/\/)?\/.*):(\d+):(\d+)\)?$/.exec(text) ?? [];
  if (url === undefined || line === undefined || column === undefined) return [];
  return [{ path: url.startsWith('file:') ? fileURLToPath(url) : url, line, column }];
}

/** Returns the path relative to the package root or the working directory, if the file is inside either. */
function shortenPath(path: string): string {
  const short = [packageRoot, process.cwd()].map((folder) => relative(folder, path));
  return short.find((candidate) => !candidate.startsWith('..')) ?? path;
}

class SourceMaps {
  readonly #maps = new Map<string, SourceMap | null>();

  /** Returns the source position of a frame, or null if the file has no source map. */
  translate({ path, line, column }: Frame): string | null {
    let map = this.#maps.get(path);
    if (map === undefined) this.#maps.set(path, (map = readSourceMap(path)));
    const origin: Partial<SourceOrigin> = map?.findOrigin(Number(line), Number(column)) ?? {};
    if (origin.fileName === undefined) return null;
    return `${origin.fileName.replace(/^(?:\.\.\/)+/, '')}:${origin.lineNumber}:${origin.columnNumber}`;
  }
}

function readSourceMap(path: string): SourceMap | null {
  // If the source map is missing or incomplete, the caller keeps the position in the compiled program.
  return ignoreErrors(() => new SourceMap(JSON.parse(readFileSync(`${path}.map`, 'utf8')) as SourceMapPayload));
}
