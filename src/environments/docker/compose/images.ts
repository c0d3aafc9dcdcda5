/** Builds and pulls the images of a Compose project. */
import { UsageError } from '../../../core/errors.ts';
import type { ComposeProject } from '../../../protocol/compose-project.ts';
import type { Engine } from '../engine.ts';
import { type BuildOptions, hashImage, pullAdvice } from '../images/build.ts';
import { imageLabel } from '../images/recipe.ts';
import { builtImageName } from '../images/service-image.ts';
import { type ServiceModel, findBuilder, projectModel, serviceModel } from './model.ts';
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
  const { secrets } = projectModel(project);
  const images = new Map<string, string>();
  for (const service of project.services) {
    const source = imageSource(project, serviceModel(project, service));
    const { image } = source;
    const isProvided = [...images.values()].includes(image);
    images.set(service.name, image);
    if (isProvided) continue;
    const run = (verb: string, failure: string): Promise<void> =>
      runGenerated(
        'harness',
        { services: { [service.service]: source }, secrets },
        { words: [verb], failure, engine, signal },
      );
    if (source.build !== undefined) {
      progress(`building the image of ${service.service}`);
      await run('build', `The image of ${service.service} could not be built`);
    } else if ((await hashImage(engine.docker, image)) === null) {
      if (pull === 'never' || serviceModel(project, service)['pull_policy'] === 'never')
        throw new UsageError(
          `The engine has no image ${image} for ${service.service}. ${pullAdvice(engine, image, pull)}`,
        );
      progress(`pulling ${image}`);
      await run('pull', `The image of ${service.service} could not be pulled`);
    }
  }
  return images;
}

interface ImageSource {
  readonly image: string;
  readonly platform: string | undefined;
  readonly build?: object;
}

/** Returns the settings that determine a service's image. */
function imageSource(project: ComposeProject, service: ServiceModel): ImageSource {
  const { image = '', build, platform } = findBuilder(projectModel(project), service) ?? service;
  if (build === undefined) return { image, platform };
  const { tags: _tags, cache_to: _cache, ...kept } = build;
  return {
    image: builtImageName([kept, platform]),
    platform,
    build: { ...kept, labels: { [imageLabel]: 'store' } },
  };
}
