/**
 * Lets one service's image build on another's. The harness does not update the user's tags, so they may hold older
 * code, and the Dockerfile must refer to the new images instead. Named build contexts could do that only with BuildKit.
 */
import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { type BuildModel, type Model, imageTag } from './model.ts';

/** Matches the image or stage in `FROM`, `COPY --from` and `RUN --mount`. */
const reference = /(?<=^\s*FROM\s+(?:--\S+\s+)*|[-,]from=)[^\s,-][^\s,]*/gim;

/**
 * Returns the changed Dockerfile, or null if it uses no other service's image. `provide` builds a service, and returns
 * the name of its image.
 */
export async function replaceBaseImages(
  model: Model,
  build: BuildModel,
  provide: (service: string) => Promise<string>,
): Promise<string | null> {
  const path = resolve(build.context, build.dockerfile ?? 'Dockerfile');
  const dockerfile = build.dockerfile_inline ?? (existsSync(path) ? readFileSync(path, 'utf8') : '');
  const stages = Array.from(dockerfile.matchAll(/^\s*FROM\s.*\sAS\s+(\S+)/gim), ([, name]) => name);
  const argument = (name: string): string =>
    build.args?.[name] ?? new RegExp(`ARG\\s+${name}="?([^\\s"]+)`, 'i').exec(dockerfile)?.[1] ?? '';
  const images = new Map<string, string>();
  for (const [word] of dockerfile.matchAll(reference)) {
    const image = word.replaceAll(/\$\{?(\w+)\}?/g, (_, name: string) => argument(name));
    const service = stages.includes(image) ? undefined : findService(model, build, image);
    if (service !== undefined) images.set(word, await provide(service));
  }
  return images.size === 0 ? null : dockerfile.replaceAll(reference, (word) => images.get(word) ?? word);
}

/** Returns the service that builds the image, unless it does so with `build` itself. */
function findService({ name: project, services }: Model, build: BuildModel, image: string): string | undefined {
  const context = build.additional_contexts?.[image];
  if (context !== undefined) return /^service:(.*)/.exec(context)?.[1];
  return Object.entries(services).find(
    ([name, service]) =>
      service.build !== undefined &&
      JSON.stringify(service.build) !== JSON.stringify(build) &&
      (imageTag(service) ?? `${project}-${name}`) === imageTag({ image }),
  )?.[0];
}
