/** Continues a command in the control container. The host keeps the work that needs the engine, Compose or Go. */
import { programName } from '../campaigns/installation.ts';
import { compileSolution } from '../catalogue/lab/build.ts';
import { readSolution } from '../catalogue/lab/solution.ts';
import { UnsupportedError } from '../core/errors.ts';
import { type ControlOptions, runControlContainer } from '../environments/control/container.ts';
import { copyGlobalPackages } from '../environments/control/global-packages.ts';
import { ensureControlImage } from '../environments/control/image.ts';
import { planMounts } from '../environments/control/mounts.ts';
import type { JobResult, HostHandlers, Job } from '../environments/control/protocol.ts';
import { readProject } from '../environments/docker/compose/read-project.ts';
import type { Engine } from '../environments/container-engine/engine.ts';
import type { BuildOptions } from '../environments/docker/images/build.ts';
import { resolvePullPolicy } from '../environments/docker/images/pull-policy.ts';
import { toGoArchitecture } from '../environments/os/architecture.ts';
import type { SupervisedKind } from '../environments/supervisor/limitations.ts';
import { engineImages } from '../environments/unpacked-images/engine-images.ts';
import type { ImageDescription } from '../environments/unpacked-images/unpacked-image.ts';
import { packagesOf, projectOf } from '../protocol/store-accessors.ts';
import type { ContainerNeeded } from './container-needed.ts';
import { shareFiles } from './shared-files.ts';
import { type Terminal, interruptible } from './terminal.ts';

type Exit = JobResult & { kind: 'exit' };

export async function continueInContainer(
  { simulation, engine, message }: Pick<ContainerNeeded, 'simulation' | 'engine' | 'message'>,
  job: Job,
  terminal: Pick<Terminal, 'note' | 'signal'>,
): Promise<Exit> {
  const { needs, options, source, systems } = simulation;
  terminal.note(message);
  const stores = systems.filter((system) => system.kind === 'store');
  using files = shareFiles(simulation);
  using shared = copyGlobalPackages(planMounts(files, engine.location.endpoint.replace('unix://', '')));
  const { mounts } = shared;
  const work = async (signal: AbortSignal): Promise<Exit> => {
    const building = { pull: resolvePullPolicy(options.pull), progress: terminal.note, signal };
    const projects = await Promise.all(
      stores.flatMap((store) => projectOf(store) ?? []).map(({ files: paths }) => readProject(paths)),
    );
    const folders = mounts
      .map(({ target }) => target)
      .filter((path) => !/\/node_modules(?:\/|$)|\/package\.json$/.test(path));
    const handover = { program: programName(), folders, projects, services: source?.services ?? {} };
    const packages = stores.flatMap((store) => packagesOf(store) ?? []);
    const { libraryFolders } = files;
    return await run(engine, { job, needs, handover, mounts, libraryFolders }, packages, building);
  };
  // A second Ctrl-C exits before the progress display in the container can show the cursor again.
  if (process.stderr.isTTY) process.once('exit', () => process.stderr.write('\u001B[?25h'));
  return await interruptible(terminal, work, null);
}

/** Starts the container without a command. Resolves to why runs may not repeat there, or to null. */
export async function checkContainer(
  engine: Engine,
  needs: SupervisedKind,
  building: BuildOptions,
): Promise<string | null> {
  const handover = { program: programName(), folders: [], projects: [], services: {} };
  const options = { job: { kind: 'check' }, needs, handover, mounts: [], libraryFolders: [] } as const;
  return (await run(engine, options, [], building)).value as string | null;
}

/** Ubuntu allows user namespaces only with CAP_SYS_ADMIN, so a store that cannot run without it gets a second try. */
async function run(
  engine: Engine,
  options: Omit<ControlOptions, 'image' | 'services' | 'isAdmin'>,
  packages: readonly string[],
  building: BuildOptions,
): Promise<Exit> {
  const image = await ensureControlImage(engine, packages, building);
  await using services = createHandlers(engine, building);
  const attempt = (isAdmin: boolean): Promise<JobResult> =>
    runControlContainer(engine, { ...options, image, services, isAdmin }, building.signal);
  let ending = await attempt(false);
  if (ending.kind === 'refused' && options.needs === 'store') ending = await attempt(true);
  if (ending.kind === 'exit') return ending;
  throw new UnsupportedError(
    `The control container cannot run a ${options.needs} either, because ${ending.cause}. That applies to the machine of the engine, which has Linux ${engine.facts.kernel}.`,
  );
}

function createHandlers(engine: Engine, building: BuildOptions): HostHandlers & AsyncDisposable {
  const images = engineImages(engine, engine.facts.architecture, building);
  const described = new Map<string, ImageDescription>();
  const archives = new Map<string, AsyncIterator<Uint8Array>>();
  const variables = { GOOS: 'linux', GOARCH: toGoArchitecture(engine.facts.architecture) };
  return {
    async describeImages(request) {
      const all = await images.describe(request);
      for (const image of all) described.set(image.digest, image);
      return all;
    },
    async readImage(digest) {
      const archive =
        archives.get(digest) ?? images.read(described.get(digest) as ImageDescription)[Symbol.asyncIterator]();
      archives.set(digest, archive);
      // Large parts save round trips through the engine.
      const parts: Uint8Array[] = [];
      for (let bytes = 0, next; bytes < 2 ** 22 && (next = await archive.next()).done !== true;) {
        parts.push(next.value);
        bytes += next.value.length;
      }
      if (parts.length > 0) return Buffer.concat(parts).toString('base64');
      archives.delete(digest);
      return null;
    },
    compileLab: async (folder, isService, flags) =>
      (await compileSolution(readSolution(folder), isService, flags, variables)).toString('base64'),
    async [Symbol.asyncDispose]() {
      await Promise.allSettled(Array.from(archives.values(), async (archive) => archive.return?.()));
    },
  };
}
