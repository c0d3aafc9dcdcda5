import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { HarnessError } from '../../../core/errors.ts';
import { pathExists } from '../../os/file-access.ts';

/**
 * Returns the root folder of the package, which contains `docker/`, `dist/` and `node_modules/`. Works both from the
 * sources and from `dist/`.
 */
export async function packageRoot(): Promise<string> {
  const here = dirname(fileURLToPath(new URL('./package-root.js', import.meta.url)));
  for (let folder = here; dirname(folder) !== folder; folder = dirname(folder))
    if (await pathExists(join(folder, 'docker', 'install.sh'))) return folder;
  throw new HarnessError(
    `This installation of harness is incomplete: there is no docker/ folder above ${here}. Reinstall harness.`,
  );
}
