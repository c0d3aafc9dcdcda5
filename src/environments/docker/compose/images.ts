/** Builds and pulls the images of a Compose project. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../../core/errors.ts';
import { waitingFor } from '../../../core/waits.ts';
import type { ComposeProject } from '../../../protocol/compose-project.ts';
import type { Engine } from '../../container-engine/engine.ts';
import { type BuildOptions, hashImage } from '../images/build.ts';
import { pullAdvice } from '../images/pull.ts';
import { imageLabel } from '../images/recipe.ts';
import { builtImageName } from '../images/store-image.ts';
import { temporaryFolder } from '../../container-engine/leftovers.ts';
import { replaceBaseImages } from './base-images.ts';
import { type BuildModel, type ServiceModel, findBuilder, projectModel } from './model.ts';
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
  const run = (verb: string, failure: string, name: string, settings: object): Promise<void> =>
    runGenerated(
      'harness',
      { services: { [name]: settings }, secrets: model.secrets },
      { words: [verb], failure, engine, signal },
    );
  const pullIfMissing = async (name: string, image: string, platform: unknown): Promise<void> => {
    if ((await hashImage(engine.docker, image)) !== null) return;
    if (pull === 'never' || model.services[name]?.['pull_policy'] === 'never')
      throw new UsageError(`The engine has no image ${image} for ${name}. ${pullAdvice(engine, image, pull)}`);
    progress(`pulling ${image}`);
    using _ = waitingFor(`${image} to be pulled`);
    await run('pull', `The image of ${name} could not be pulled`, name, { image, platform });
  };
  const provide = async (name: string): Promise<string> => {
    const own = model.services[name] as ServiceModel;
    const { image: tag = '', build, platform } = findBuilder(model, own) ?? own;
    const image = build === undefined ? tag : builtImageName([build, platform]);
    if (provided.has(image)) return image;
    provided.add(image);
    if (build === undefined) await pullIfMissing(name, image, platform);
    else {
      const dockerfile = await replaceBaseImages(model, build, provide);
      progress(`building the image of ${name}`);
      using _ = waitingFor(`the image of ${name} to be built`);
      await withBuildSettings(build, dockerfile, (settings) =>
        run('build', `The image of ${name} could not be built`, name, { image, platform, build: settings }),
      );
    }
    return image;
  };
  const images = new Map<string, string>();
  for (const { name, service } of project.services) {
    images.set(name, await provide(service));
    for (const { type, source = '' } of model.services[service]?.volumes ?? [])
      if (type === 'image') await pullIfMissing(service, source, undefined);
  }
  return images;
}

/** Calls `use` with settings that change none of the user's tags and caches, and with `dockerfile` unless it is null. */
async function withBuildSettings(
  { tags: _tags, cache_to: _cache, ...build }: BuildModel,
  dockerfile: string | null,
  use: (settings: object) => Promise<void>,
): Promise<void> {
  const contexts = Object.entries(build.additional_contexts ?? {}).filter(([, from]) => !from.startsWith('service:'));
  const settings = { ...build, additional_contexts: Object.fromEntries(contexts), labels: { [imageLabel]: 'store' } };
  if (dockerfile === null) return await use(settings);
  const folder = temporaryFolder('docker');
  try {
    writeFileSync(join(folder, 'Dockerfile'), dockerfile);
    await use({ ...settings, dockerfile: join(folder, 'Dockerfile'), dockerfile_inline: undefined });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
