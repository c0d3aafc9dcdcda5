/**
 * The sources of the base image, in order of preference:
 *
 * 1. The registry's image, which most machines have or can pull.
 * 2. This machine's own programs, which need no network.
 * 3. debootstrap, for machines that lack those programs but can reach a package mirror.
 *
 * If every source fails, the error message lists each reason.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { findFaketime } from '../../real/faketime.ts';
import type { Engine } from '../../container-engine/engine.ts';
import { hashImage } from './build.ts';
import { ensureDebian } from './debootstrap.ts';
import { hostNode, hostTools, nodeForDebian, script } from './host-programs.ts';
import { ensurePulled } from './pull.ts';
import { type ContextEntry, type ImageRole, type Recipe, baseLabel } from './recipe.ts';
import type { ImageSource } from './sources.ts';

export const registryImage = 'node:26-bookworm-slim';

/** The recipes for the base images. The node and sidecar programs are added on top of these images. */
export interface BaseRecipes {
  readonly base: Recipe;
  /** Returns the recipe that adds the sidecar's tools to the named base image. */
  readonly tools: (base: string) => Recipe;
  readonly faketime: boolean;
  readonly origin: string;
}

type BaseSource = ImageSource<BaseRecipes>;

/**
 * Returns the sources of the base image to try, in order. `docker` is the folder with the Dockerfiles. `base` is the
 * value of `--base`, given now or remembered from an earlier build.
 */
export function baseSources(engine: Engine, docker: string, base: string | null): readonly BaseSource[] {
  if (base !== null) return [imageSource(engine, docker, base, base)];
  return [imageSource(engine, docker, registryImage, null), hostSource(engine, docker), debianSource(engine, docker)];
}

/**
 * Finds the newest image that was built with `--base`, and returns the value of that flag. Returns null if there is no
 * such image.
 */
export async function findPreviousBase({ docker }: Engine): Promise<string | null> {
  const made = await docker.listImages({ filters: { label: [baseLabel] } });
  return made.toSorted((a, b) => b.Created - a.Created)[0]?.Labels[baseLabel] ?? null;
}

function imageSource(engine: Engine, docker: string, reference: string, given: string | null): BaseSource {
  const style: Provenance = { origin: given === null ? reference : `${reference} (set with --base)`, base: given };
  return {
    name: reference,
    provide: async (options) => {
      const identity = await ensurePulled(engine, reference, options);
      return debianRecipes(engine, docker, { name: reference, identity }, style, []);
    },
  };
}

function hostSource(engine: Engine, docker: string): BaseSource {
  const provide = async (): Promise<BaseRecipes> => {
    requireSamePlatform(engine);
    const faketime = findFaketime();
    const lack = faketime === null ? ', without libfaketime, so clock faults are unavailable' : '';
    const origin = `this machine's own node, iptables and tc${lack}`;
    const make = recipes(engine, { origin, base: null });
    const [node, tools] = await Promise.all([hostNode(faketime), hostTools(docker)]);
    const text = await dockerfile(docker, 'sidecar/scratch');
    return {
      base: make('base', await dockerfile(docker, 'node/scratch'), node, null),
      tools: (name) => make('tools', text, tools, { name, identity: name }),
      faketime: faketime !== null,
      origin,
    };
  };
  return { name: "this machine's own programs", provide };
}

function debianSource(engine: Engine, docker: string): BaseSource {
  const origin = "a debootstrap Debian system and this machine's node";
  return {
    name: 'debootstrap',
    provide: async (options) => {
      requireSamePlatform(engine);
      const name = await ensureDebian(engine, options);
      const identity = (await hashImage(engine.docker, name)) ?? name;
      return debianRecipes(engine, docker, { name, identity }, { origin, base: null }, await nodeForDebian());
    },
  };
}

async function debianRecipes(
  engine: Engine,
  docker: string,
  parent: NonNullable<Recipe['parent']>,
  style: Provenance,
  node: readonly ContextEntry[],
): Promise<BaseRecipes> {
  const make = recipes(engine, style);
  const install = await script(docker, 'install.sh');
  const settle = await script(docker, 'node/settle-node.sh');
  const attempt = await script(docker, 'sidecar/try-tools.sh');
  const text = await dockerfile(docker, 'sidecar/debian');
  return {
    base: make('base', await dockerfile(docker, 'node/debian'), [install, settle, ...node], parent),
    tools: (name) => make('tools', text, [attempt], { name, identity: name }),
    faketime: true,
    origin: style.origin,
  };
}

type Provenance = Pick<Recipe, 'origin' | 'base'>;

const recipes =
  (engine: Engine, style: Provenance) =>
  (role: ImageRole, text: string, entries: readonly ContextEntry[], parent: Recipe['parent']): Recipe => ({
    role,
    dockerfile: text,
    entries,
    architecture: engine.facts.architecture,
    parent,
    ...style,
  });

const dockerfile = (docker: string, name: string): Promise<string> =>
  readFile(join(docker, `${name}.Dockerfile`), 'utf8');

/**
 * Throws unless the engine has the same operating system and architecture as this machine. Programs that are copied
 * from this machine would not run otherwise.
 */
export function requireSamePlatform({ facts }: Engine): void {
  const here = `${process.platform}/${process.arch}`;
  const there = `${facts.os}/${facts.architecture}`;
  if (here !== there) throw new Error(`the engine runs ${there}, but this machine is ${here}`);
}
