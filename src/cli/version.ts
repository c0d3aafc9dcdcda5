import { readFileSync } from 'node:fs';

/** Reads the version from package.json, three levels above the compiled module. */
export function harnessVersion(): string {
  try {
    const text = readFileSync(new URL('../../../package.json', import.meta.url), 'utf8');
    return (JSON.parse(text) as { readonly version: string }).version;
  } catch {
    return 'unknown';
  }
}
