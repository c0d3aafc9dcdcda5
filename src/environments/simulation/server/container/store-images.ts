/** Decides which servers of a store run in images, and provides those images. */
import { existsSync } from 'node:fs';
import which from 'which';
import { ignoreErrors } from '../../../../core/errors.ts';
import type { NodeId } from '../../../../core/ids.ts';
import type { ComposeProject } from '../../../../protocol/compose-project.ts';
import { launchNode, packagesOf, portsOf, projectOf } from '../../../../protocol/store-accessors.ts';
import { type NodeLaunch, peerPort } from '../../../../protocol/store-node.ts';
import type { StoreSystem } from '../../../../protocol/system.ts';
import type { Deployment, Executable } from '../../../environment.ts';
import { requestImages } from '../../../unpacked-images/image-provider.ts';
import type { ImageRequest, UnpackedImage } from '../../../unpacked-images/unpacked-image.ts';
import { defaultAddress } from '../../../../protocol/server-addresses.ts';
import { scriptName } from '../server-command.ts';

/** The path of `me.folder` in an image, as in the Docker environment. */
export const imageFolder = '/data';

/** The images by the name of a Compose service, or else of a node. A node without one runs this machine's programs. */
export type StoreImages = ReadonlyMap<string, UnpackedImage>;

type Layout = Pick<Deployment, 'nodes' | 'options'>;

export async function provideImages(
  system: StoreSystem,
  deployment: Layout,
  signal: AbortSignal,
): Promise<StoreImages> {
  const images = new Map<string, UnpackedImage>();
  const project = projectOf(system);
  const packages = packagesOf(system) ?? [];
  if (project !== undefined) {
    const all = await requestImages({ project }, signal);
    return new Map(project.services.map(({ name }, index) => [name, all[index] as UnpackedImage]));
  }
  for (const node of deployment.nodes) {
    const launch = previewLaunch(system, deployment, node);
    if (launch === null || !needsImage(launch, process.env['PATH'] ?? '')) continue;
    const [image] = await requestImages({ image: launch.image, build: launch.build, packages }, signal);
    images.set(node, image as UnpackedImage);
  }
  return images;
}

/** Lists the images that the simulation needs on a machine where the store is not installed. */
export function listImageRequests(system: StoreSystem, layout: Layout): readonly ImageRequest[] {
  const project = projectOf(system);
  if (project !== undefined) return [{ project }];
  const requests = layout.nodes
    .flatMap((node) => previewLaunch(system, layout, node) ?? [])
    .filter(({ image, build }) => image !== undefined || build !== undefined)
    .map(({ image, build }) => ({ image, build, packages: packagesOf(system) ?? [] }));
  return [...new Map(requests.map((request) => [JSON.stringify(request), request])).values()];
}

/** Returns the images, the Compose files, their resolved settings and the sources of bind mounts, which all determine a run. */
export function listImageFiles(images: StoreImages, project: ComposeProject | undefined): readonly Executable[] {
  const byName = new Map([...images.values()].map((image) => [image.name, image]));
  const mounts = project?.services.flatMap((service) => service.mounts) ?? [];
  return [
    ...Array.from(byName, ([path, { id, digest }]) => ({ path, sha256: id, content: digest })),
    ...(project === undefined
      ? []
      : [...project.files, { path: 'the Compose configuration', text: formatSettings(project) }]),
    ...mounts.flatMap((mount) => (mount.kind === 'bind' ? [mount.source] : [])),
  ];
}

/**
 * Serializes the settings of a Compose project, so that a run can record their hash. Paths on this machine are left
 * out, so that moving the project does not change the hash. Do not rename or reorder the fields, because the hash would
 * then differ from the one in saved runs.
 */
const formatSettings = ({ services }: ComposeProject): string =>
  JSON.stringify(
    services.map(({ name, service, node, software: _software, ...others }) => ({
      name,
      service,
      node,
      origin: null,
      ...others,
      exits: undefined,
      hasNoAddress: undefined,
      mounts: others.mounts.map((mount) => ({ ...mount, source: null })),
    })),
  );

/** Returns null if the definition fails. The client process, which builds the actual command, reports that. */
function previewLaunch(system: StoreSystem, { nodes, options }: Layout, self: NodeId): NodeLaunch | null {
  const addressOf = (node: NodeId): string => defaultAddress(nodes.indexOf(node));
  const clientOf = (node: NodeId): string => `${addressOf(node)}:${portsOf(system, node).clients}`;
  const peerOf = (node: NodeId): string => `${addressOf(node)}:${peerPort(portsOf(system, node))}`;
  const directory = imageFolder;
  return ignoreErrors(() =>
    launchNode(system, { self, nodes, options, life: 1, joins: false, directory, addressOf, clientOf, peerOf }),
  );
}

export function needsImage({ image, build, data, command, environment }: NodeLaunch, searchPath: string): boolean {
  if (build !== undefined || data !== undefined || command.length === 0) return true;
  const path = environment?.['PATH'] ?? searchPath;
  const isInstalled = (program: string): boolean =>
    program.includes('/')
      ? program.startsWith(`${imageFolder}/`) || existsSync(program)
      : which.sync(program, { path, nothrow: true }) !== null;
  return image !== undefined && !listPrograms(command.map(String)).every(isInstalled);
}

/** Returns the programs and scripts without which a command cannot work. */
function listPrograms([program = '', first = '', script = '']: readonly string[]): readonly string[] {
  if (first.startsWith('/') && scriptName.test(first)) return [program, first];
  const mayChangePath = /PATH|(?:^|[\s;&])(?:\.|source|eval) /.test(script);
  if (!program.endsWith('sh') || !/^-\w*c$/.test(first) || mayChangePath) return [program];
  // A script names its programs if it is a single command, ends with `exec`, or stands for an object of commands.
  const patterns = [
    /^(?!exec )([\w/][\w./-]*)(?: [^;&|\n]*)?$/g,
    /\bexec '?(\/[\w./-]+|\w[\w.-]*)'?(?: [^;&|\n]*)?\s*$/g,
    /^require '?([\w./-]+)'?$/gm,
  ];
  return [program, ...patterns.flatMap((pattern) => Array.from(script.matchAll(pattern), ([, name = '']) => name))];
}
