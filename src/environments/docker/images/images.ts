/** Provides the images for a cluster, building any that are missing. Their names contain a hash of their content. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { UsageError } from '../../../core/errors.ts';
import type { Engine } from '../../container-engine/engine.ts';
import { type BaseRecipes, findPreviousBase, registryImage, baseSources } from './bases.ts';
import { type BuildOptions, ensureImage } from './build.ts';
import { packageRoot } from './package-root.ts';
import { sidecarProgramPath, nodeProgram, programEntries } from './program.ts';
import { type PullPolicy, resolvePullPolicy } from './pull-policy.ts';
import { imageLabel } from './recipe.ts';
import { provideFirst } from './sources.ts';

export interface Images {
  /**
   * The node image. Its entry point is the node program, so a container's command is just the node's configuration as
   * JSON. It runs on a read-only root without capabilities. A volume can be mounted at `dataDirectory`.
   */
  readonly node: string;
  /**
   * The network sidecar image. It adds iptables (nft, legacy or both), `tc` and `sh` to the base image. Its entry point
   * is the sidecar program, so a container's command is just that program's arguments. The field must keep the name
   * `holder`, because `harness images --json` prints it.
   */
  readonly holder: string;
  /** The path of libfaketime in both images, or null if they lack it. */
  readonly faketime: string | null;
  /** A one-line description of what the images were built from. */
  readonly origin: string;
}

/** The data folder in the node image. Like the rest of the image, it is owned by root. */
export const dataDirectory = '/data';

const faketimeLibrary = '/harness/lib/libfaketimeMT.so.1';

export interface ImageOptions {
  /**
   * The value of `--base`. Defaults to the value that was last used for a build, or else to the first source of a base
   * image that works.
   */
  readonly base?: string;
  /**
   * The compiled node program, relative to the package root. It is copied to /harness in the image, along with
   * everything that it imports. Defaults to the bundle of all built-in systems.
   */
  readonly program?: string;
  /** Defaults to `HARNESS_PULL`, or else to `missing`. */
  readonly pull?: PullPolicy;
  /** Called with one line per slow step. Not called if all images exist. */
  readonly progress?: (line: string) => void;
  readonly signal?: AbortSignal;
}

/** Rejects with a UsageError that explains what to do if the images cannot be built. */
export async function ensureImages(engine: Engine, options: ImageOptions = {}): Promise<Images> {
  const { base, program = nodeProgram, progress = () => undefined, signal = new AbortController().signal } = options;
  if (engine.facts.os !== 'linux')
    throw new UsageError(
      `The engine runs ${engine.facts.os} containers, but harness needs Linux containers. Switch the engine to Linux containers.`,
    );
  const root = await packageRoot();
  const buildOptions: BuildOptions = { pull: options.pull ?? resolvePullPolicy(undefined), progress, signal };
  const named = base ?? (await findPreviousBase(engine));
  const made = await ensureBaseImages(engine, join(root, 'docker'), named, buildOptions);
  const finish = async (role: 'node' | 'holder', parent: string): Promise<string> =>
    ensureImage(
      engine.docker,
      {
        role,
        dockerfile: await readFile(join(root, 'docker', role === 'node' ? 'node' : 'sidecar', 'Dockerfile'), 'utf8'),
        entries: await programEntries(root, role === 'node' ? program : sidecarProgramPath(root)),
        architecture: engine.facts.architecture,
        parent: { name: parent, identity: parent },
        origin: made.recipes.origin,
        base: made.recipes.base.base,
      },
      buildOptions,
    );
  const { faketime, origin } = made.recipes;
  const [node, holder] = await Promise.all([finish('node', made.base), finish('holder', made.tools)]);
  return { node, holder, faketime: faketime ? faketimeLibrary : null, origin };
}

interface BaseImages {
  readonly recipes: BaseRecipes;
  readonly base: string;
  readonly tools: string;
}

/** Builds the base images from the first source that works. */
function ensureBaseImages(
  engine: Engine,
  docker: string,
  named: string | null,
  buildOptions: BuildOptions,
): Promise<BaseImages> {
  const sources = baseSources(engine, docker, named).map(({ name, provide }) => ({
    name,
    provide: async (options: BuildOptions): Promise<BaseImages> => {
      const recipes = await provide(options);
      const base = await ensureImage(engine.docker, recipes.base, options);
      return { recipes, base, tools: await ensureImage(engine.docker, recipes.tools(base), options) };
    },
  }));
  return provideFirst(engine, sources, buildOptions, {
    title: 'The images could not be built from any base:',
    advice: 'To use another base image that contains Node, run "harness images --base IMAGE".',
    image: named ?? registryImage,
  });
}

/**
 * Returns the size of each image. The images share layers, so together they take less disk space than the sum of their
 * sizes.
 */
export async function imageSizes(
  { docker }: Engine,
  images: Images,
): Promise<readonly { readonly role: 'node' | 'holder'; readonly name: string; readonly bytes: number }[]> {
  const of = async (role: 'node' | 'holder') => ({
    role,
    name: images[role],
    bytes: (await docker.getImage(images[role]).inspect()).Size,
  });
  return [await of('node'), await of('holder')];
}

/** Removes the harness's images, except those in use by a container. Returns the names of the removed images. */
export async function removeImages({ docker }: Engine): Promise<readonly string[]> {
  const removed: string[] = [];
  // An image can be removed only after its children, so repeat until a pass removes nothing.
  for (let gone = -1; gone !== removed.length;) {
    gone = removed.length;
    for (const { Id, RepoTags } of await docker.listImages({ filters: { label: [imageLabel] } })) {
      // An image may have no tag: if two processes build the same image at once, one of the results loses its tag.
      const tags = RepoTags?.filter((tag) => tag !== '<none>:<none>') ?? [];
      for (const name of tags.length > 0 ? tags : [Id]) if (await tryRemove(docker.getImage(name))) removed.push(name);
    }
  }
  return removed;
}

const tryRemove = (image: { remove(): Promise<unknown> }): Promise<boolean> =>
  image.remove().then(
    () => true,
    () => false,
  );
