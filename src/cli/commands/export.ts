/** `harness export`: saves a store's images and its Compose project, so that a machine without Docker can simulate it. */
import { existsSync, statSync } from 'node:fs';
import { relative } from 'node:path';
import { simulated } from '../../campaigns/environments.ts';
import { buildRequest } from '../../campaigns/request.ts';
import { planTest } from '../../campaigns/run-test.ts';
import { catalogue as builtIn } from '../../catalogue/built-in.ts';
import { type Definitions, loadDefinitions } from '../../catalogue/configuration.ts';
import { describeMembers } from '../../catalogue/resolve-store.ts';
import { UsageError } from '../../core/errors.ts';
import { formatSize, pluralize } from '../../core/format.ts';
import { machineError } from '../../core/machine-error.ts';
import { isSecretName } from '../../core/secrets.ts';
import { requireEngine } from '../../environments/container-engine/engine.ts';
import { readProject } from '../../environments/docker/compose/read-project.ts';
import { resolvePullPolicy } from '../../environments/docker/images/pull-policy.ts';
import { exportVariable } from '../../environments/os/export-path.ts';
import { listImageRequests } from '../../environments/simulation/server/container/store-images.ts';
import { engineImages } from '../../environments/unpacked-images/engine-images.ts';
import type { ExportManifest } from '../../environments/unpacked-images/export-format.ts';
import { readManifest } from '../../environments/unpacked-images/read-export.ts';
import { writeExport } from '../../environments/unpacked-images/write-export.ts';
import { withNodes } from '../../frontend/nodes.ts';
import { withDefaults } from '../../frontend/options/defaults.ts';
import { type FlagValues, noChoices, readOptions } from '../../frontend/options/flag.ts';
import { type TestArguments, testFlags } from '../../frontend/options/run-flags.ts';
import { type Terminal, interruptible } from '../../frontend/terminal.ts';
import { projectOf } from '../../protocol/store-accessors.ts';
import { optionsWithByzantine } from '../../run/plan/byzantine.ts';
import { quote } from '../../run/plan/command.ts';
import type { Test } from '../../run/plan/plan.ts';
import { readString } from '../flag-values.ts';

/** Resolves to exit code 0, or rejects with a UsageError that explains the fix. */
export async function exportCommand(flags: FlagValues, { print, note }: Terminal): Promise<number> {
  const file = readString(flags, 'file');
  if (file === undefined)
    throw new UsageError(
      'Name the file to write, as in: harness export store.tar --compose compose.yaml --client NAME',
    );
  await requireReplaceable(file);
  // A new export comes from Docker, even in a shell that uses the previous one.
  delete process.env[exportVariable];
  const options = readOptions(testFlags(noChoices), flags);
  const engine = await requireEngine();
  const definitions = await withNodes(await loadDefinitions(options, builtIn), { ...options, env: 'sim' }, { note });
  const test = planStore(options, definitions);
  const { system, plan } = test;
  const requests =
    system.kind === 'store'
      ? listImageRequests(system, { nodes: plan.nodes, options: optionsWithByzantine(test) })
      : [];
  if (requests.length === 0)
    throw new UsageError(`${plan.system} has no image and no Compose file, so its simulation needs no export.`);
  const files = projectOf(system)?.files;
  const project = files && (await readProject(files));
  const { architecture } = engine.facts;
  const write = (signal: AbortSignal): Promise<ExportManifest> => {
    const archives = engineImages(engine, architecture, {
      pull: resolvePullPolicy(options.pull),
      progress: note,
      signal,
    });
    const entries = definitions.source?.services?.[plan.system];
    return writeExport({
      file,
      name: plan.system,
      requests,
      project,
      entries,
      archives,
      architecture,
      progress: note,
      signal,
    });
  };
  const manifest = await interruptible({ note }, write, 'Interrupted: nothing is exported.').catch((error: unknown) => {
    throw machineError(error, { path: file, alternative: 'choose another file' }) ?? error;
  });
  const images = pluralize(new Set(manifest.images.map(({ blob }) => blob)).size, 'image');
  print(
    [
      `Exported ${plan.system} to ${file}: ${images}, ${formatSize(statSync(file).size)}.`,
      ...describeMembers(system),
      ...describeSecrets(manifest),
      `To simulate the store from this file, without Docker, set ${exportVariable}=${quote(file)} and run your usual commands.`,
    ].join('\n'),
  );
  return 0;
}

/** The first argument is easily mistaken for the file to export, which must not be lost. */
async function requireReplaceable(file: string): Promise<void> {
  if (existsSync(file) && (await readManifest(file).catch(() => null)) === null)
    throw new UsageError(`${file} exists, and is not an export. Name the archive to write, such as store.tar.`);
}

function planStore(options: TestArguments, definitions: Definitions): Test {
  if (definitions.system === undefined)
    throw new UsageError('Choose the store to export: add --compose FILE and --client NAME, or --system FILE.');
  const { system, source, set, nodeCount, workload } = buildRequest(withDefaults(options, definitions), definitions);
  const request = { system, source, set, nodeCount, workload, seed: 1 };
  return planTest({ request, chosen: simulated(), catalogue: definitions.catalogue }, request.seed);
}

/** harness cannot recognize every secret, so the notice is printed even if it has found none. */
function describeSecrets({ project, images }: ExportManifest): readonly string[] {
  const { services = [], mounts = [] } = project ?? {};
  const variables = [...services, ...images.map(({ description }) => description)]
    .flatMap(({ environment }) => Object.keys(environment))
    .filter(isSecretName);
  const files = [
    ...mounts.map(({ source }) => relative('.', source) || '.'),
    ...services.flatMap((service) => service.mounts.flatMap(({ kind, target }) => (kind === 'text' ? target : []))),
  ];
  return [
    'The file is not encrypted. It contains any secrets of the images, and of the variables, commands and mounted files of the services.',
    ...formatNames('variables that are named like secrets', variables),
    ...formatNames('mounted files, configs and secrets', files),
  ];
}

const formatNames = (title: string, names: readonly string[]): readonly string[] =>
  names.length === 0 ? [] : [`  ${title}: ${[...new Set(names)].join(', ')}`];
