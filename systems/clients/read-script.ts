import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** Returns a part of a bug report's script. The folder `scripts/` is not compiled, so it stays outside `dist/`. */
export function readScript(name: string): string {
  const folder = fileURLToPath(new URL('.', import.meta.url)).replace(/dist[\\/](?=systems[\\/]clients[\\/]$)/, '');
  return readFileSync(`${folder}scripts/${name}`, 'utf8').trimEnd();
}
