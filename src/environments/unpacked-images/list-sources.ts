/** Lists the files and environment variables that exported images and their Compose project are built from. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, isAbsolute, posix, resolve } from 'node:path';
import { Add, Copy, DockerfileParser, ModifiableInstruction } from 'dockerfile-ast';
import { execa } from 'execa';
import type { ComposeMount, ComposeProject } from '../../protocol/compose-project.ts';
import { listFileInputs } from '../docker/compose/file-inputs.ts';
import { type BuildModel, projectModel } from '../docker/compose/model.ts';
import { type FileSource, isTextFile, listFiles } from './source-files.ts';
import type { ImageRequest } from './unpacked-image.ts';

export interface Sources {
  readonly files: readonly FileSource[];
  readonly variables: readonly string[];
}

/** The variables that are not hashed, because they describe the user or the checkout, and differ on another machine. */
const localVariables = new Set(['PWD', 'HOME', 'USER', 'UID', 'GID', 'PATH', 'HOSTNAME']);

export async function listSources(request: ImageRequest): Promise<Sources> {
  if ('project' in request) return await listProjectSources(request.project);
  const { build: context } = request;
  if (context === undefined) return { files: [], variables: [] };
  const dockerfile = existsSync(resolve(context, 'Dockerfile')) ? 'Dockerfile' : 'dockerfile';
  return { files: listBuildSources({ context, dockerfile }), variables: [] };
}

async function listProjectSources(project: ComposeProject): Promise<Sources> {
  const { services, configs = {}, secrets = {} } = projectModel(project);
  const models = Object.values(services);
  const inputs = await listFileInputs(project.files);
  const mounts = new Map(
    project.services.flatMap((one) => one.mounts).map((one) => [JSON.stringify({ ...one, target: '' }), one]),
  );
  const mountedVariables = models.flatMap((model) => [
    ...(model.configs ?? []).flatMap(({ source }) => configs[source]?.environment ?? []),
    ...(model.secrets ?? []).flatMap(({ source }) => secrets[source]?.environment ?? []),
  ]);
  const builds = new Map(models.flatMap(({ build }) => (build === undefined ? [] : [[JSON.stringify(build), build]])));
  return {
    files: [
      ...Array.from(inputs.files, (path) => ({ path })),
      ...(await Promise.all(Array.from(mounts.values(), listMountSources))).flat(),
      ...[...builds.values()].flatMap(listBuildSources),
    ],
    variables: [...new Set([...inputs.variables, ...mountedVariables, 'COMPOSE_PROFILES'])].filter(
      (name) => !localVariables.has(name),
    ),
  };
}

/**
 * Lists the source files in a bind mount. A writable mount may hold a server's data, which must not be hashed. For such
 * a mount, this lists only the files that Git tracks, or the mount itself if it is a single text file.
 */
async function listMountSources(mount: ComposeMount): Promise<readonly FileSource[]> {
  if (mount.kind !== 'bind') return [];
  const { source: path, isReadOnly } = mount;
  if (isReadOnly || isTextFile(path)) return [{ path }];
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return [];
  const { failed, stdout } = await execa('git', ['ls-files', '-z'], { cwd: path, reject: false, timeout: 60_000 });
  const tracked = new Set(failed ? [] : stdout.split('\0'));
  // A folder with only hidden files, such as .gitkeep, is probably a placeholder for data, so files added later do not
  // count.
  const all = listFiles({ path });
  const only = all.filter((name) => tracked.has(name));
  return [
    only.length === all.length && only.some((name) => !basename(name).startsWith('.')) ? { path } : { path, only },
  ];
}

/** Lists the Dockerfile and the build contexts. A context that is a URL or an image has no local files. */
function listBuildSources(build: BuildModel): readonly FileSource[] {
  const { context, dockerfile_inline: inline, additional_contexts: others = {} } = build;
  if (!isAbsolute(context)) return [];
  const dockerfile = resolve(context, build.dockerfile ?? 'Dockerfile');
  const ignoreFile = [`${dockerfile}.dockerignore`].find(existsSync) ?? resolve(context, '.dockerignore');
  return [
    ...(inline === undefined ? [{ path: dockerfile }] : []),
    { path: context, ignored: readLines(ignoreFile), copied: listCopied(inline ?? readLines(dockerfile).join('\n')) },
    ...Object.values(others)
      .filter(isAbsolute)
      .map((path) => ({ path, ignored: readLines(resolve(path, '.dockerignore')) })),
  ];
}

const readLines = (path: string): readonly string[] =>
  existsSync(path) ? readFileSync(path, 'utf8').split(/\r?\n/) : [];

/**
 * Returns the patterns of the files that a Dockerfile copies or mounts from its context. Other files, such as the test
 * client, may change without affecting the image. A variable in a pattern matches any path.
 */
function listCopied(dockerfile: string): readonly string[] {
  const patterns = DockerfileParser.parse(dockerfile)
    .getInstructions()
    .flatMap((instruction) => {
      const flags = instruction instanceof ModifiableInstruction ? instruction.getFlags() : [];
      if (!(instruction instanceof Copy || instruction instanceof Add))
        return flags
          .filter((flag) => flag.getName() === 'mount' && flag.getOption('from') === null)
          .filter((flag) => (flag.getOption('type')?.getValue() ?? 'bind') === 'bind')
          .map((flag) => (flag.getOption('source') ?? flag.getOption('src'))?.getValue() ?? '.');
      if (flags.some((flag) => flag.getName() === 'from')) return [];
      const quoted = instruction.getJSONStrings().map((one) => one.getValue().slice(1, -1));
      return (quoted.length > 0 ? quoted : instruction.getArguments().map((one) => one.getValue())).slice(0, -1);
    });
  return patterns.map((pattern) => posix.join('.', pattern.replace(/[^/]*\$.*/, '')).replace(/^\.\/?$/, '**'));
}
