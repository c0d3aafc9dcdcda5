/** Builds and pulls the images of a Compose project. */
import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { UsageError } from '../../../core/errors.ts';
import type { ComposeProject } from '../../../protocol/compose-project.ts';
import type { Engine } from '../engine.ts';
import { type BuildOptions, hashImage, pullAdvice } from '../images/build.ts';
import { imageLabel } from '../images/recipe.ts';
import { builtImageName } from '../images/service-image.ts';
import { type BuildModel, type Model, type ServiceModel, findBuilder, imageTag, projectModel } from './model.ts';
import { runGenerated } from './program.ts';

/** The runs of one command share a project, and so build it once. */
const known = new WeakMap<ComposeProject, Promise<ReadonlyMap<string, string>>>();

/** Returns the image of each service by its `name`. Built images get tags of their own, so the user's tags stay. */
export function projectImages(
  engine: Engine,
  project: ComposeProject,
  options: BuildOptions,
): Promise<ReadonlyMap<string, string>> {
  const images = known.get(project) ?? provideImages(engine, project, options);
  known.set(project, images);
  images.catch(() => known.delete(project));
  return images;
}

async function provideImages(
  engine: Engine,
  project: ComposeProject,
  { pull, progress, signal }: BuildOptions,
): Promise<ReadonlyMap<string, string>> {
  const model = projectModel(project);
  const provided = new Set<string>();
  const provide = async (name: string): Promise<string> => {
    const own = model.services[name] as ServiceModel;
    const { image: tag = '', build, platform } = findBuilder(model, own) ?? own;
    const image = build === undefined ? tag : builtImageName([build, platform]);
    if (provided.has(image)) return image;
    provided.add(image);
    const run = (verb: string, failure: string, settings: object = {}): Promise<void> =>
      runGenerated(
        'harness',
        { services: { [name]: { image, platform, ...settings } }, secrets: model.secrets },
        { words: [verb], failure, engine, signal },
      );
    if (build !== undefined) {
      const { tags: _tags, cache_to: _cache, ...kept } = build;
      const contexts = { ...build.additional_contexts };
      for (const [context, base] of findBases(model, build))
        contexts[context] = `docker-image://${await provide(base)}`;
      progress(`building the image of ${name}`);
      const bases = Object.keys(contexts).join(', ');
      await run(
        'build',
        `The image of ${name}${bases && `, which needs BuildKit to use ${bases},`} could not be built`,
        {
          build: { ...kept, additional_contexts: contexts, labels: { [imageLabel]: 'store' } },
        },
      );
    } else if ((await hashImage(engine.docker, image)) === null) {
      if (pull === 'never' || own['pull_policy'] === 'never')
        throw new UsageError(`The engine has no image ${image} for ${name}. ${pullAdvice(engine, image, pull)}`);
      progress(`pulling ${image}`);
      await run('pull', `The image of ${name} could not be pulled`);
    }
    return image;
  };
  const images = new Map<string, string>();
  for (const { name, service } of project.services) images.set(name, await provide(service));
  return images;
}

/**
 * Returns the services whose images a build uses, by the name under which it refers to them. The build must get their
 * new images, because the user's tags may hold older code.
 */
function findBases({ name: project, services }: Model, build: BuildModel): ReadonlyMap<string, string> {
  const path = resolve(build.context, build.dockerfile ?? 'Dockerfile');
  const dockerfile = build.dockerfile_inline ?? (existsSync(path) ? readFileSync(path, 'utf8') : '');
  const find = (pattern: RegExp): string[] => Array.from(dockerfile.matchAll(pattern), ([, word = '']) => word);
  const sources = find(/(?:^\s*FROM\s+(?:--\S+\s+)*|\bfrom=)([^\s,]+)/gim).map((word) =>
    word.replaceAll(
      /\$\{?(\w+)\}?/g,
      (_, arg: string) => build.args?.[arg] ?? find(new RegExp(`ARG\\s+${arg}="?([^\\s"]+)`, 'gi'))[0] ?? '',
    ),
  );
  const stages = find(/^\s*FROM\s.*\sAS\s+(\S+)/gim);
  const bases = new Map<string, string>();
  for (const [name, service] of Object.entries(services)) {
    if (service.build === undefined || JSON.stringify(service.build) === JSON.stringify(build)) continue;
    const tag = imageTag(service) ?? `${project}-${name}`;
    if (!stages.includes(tag) && sources.some((image) => imageTag({ image }) === tag)) bases.set(tag, name);
    for (const [context, source] of Object.entries(build.additional_contexts ?? {}))
      if (source === `service:${name}`) bases.set(context, name);
  }
  return bases;
}
