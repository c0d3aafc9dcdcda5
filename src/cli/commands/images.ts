/** `harness images`: builds the images of the docker environment before the first run needs them. */
import { explainUnsupported } from '../../environments/capabilities.ts';
import { noFaketime } from '../../environments/docker/docker-limitations.ts';
import { UsageError } from '../../core/errors.ts';
import { requireEngine } from '../../environments/container-engine/engine.ts';
import { imageSizes, ensureImages } from '../../environments/docker/images/images.ts';
import { resolvePullPolicy } from '../../environments/docker/images/pull-policy.ts';
import type { FlagValues } from '../../frontend/options/flag.ts';
import { type Terminal, interruptible } from '../../frontend/terminal.ts';
import { readString } from '../flag-values.ts';

/** Resolves to exit code 0, or rejects with a UsageError that explains the fix. */
export async function imagesCommand(flags: FlagValues, { print, note }: Terminal): Promise<number> {
  const base = readString(flags, 'base');
  if (base?.trim() === '')
    throw new UsageError(
      '--base must be an image name, for example node:26-bookworm-slim. Omit it to use the best available image.',
    );
  const pull = resolvePullPolicy(readString(flags, 'pull'));
  const engine = await requireEngine();
  const start = performance.now();
  const images = await interruptible(
    { note },
    (signal) => ensureImages(engine, { pull, progress: note, signal, ...(base === undefined ? {} : { base }) }),
    'Interrupted. Docker removes the unfinished images.',
  );
  const sizes = await imageSizes(engine, images);
  if (flags['json'] === true) {
    print(JSON.stringify({ ...images, sizes }, null, 2));
    return 0;
  }
  const seconds = Number(((performance.now() - start) / 1000).toPrecision(3));
  print(`Built the images from ${images.origin} in ${seconds} s.`);
  for (const { role, name, bytes } of sizes) print(`  ${role.padEnd(8)}${name}  ${Math.round(bytes / 1e6)} MB`);
  if (images.faketime === null) print(`  ${explainUnsupported(noFaketime)}`);
  return 0;
}
