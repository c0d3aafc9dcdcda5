/** Builds the images of examples/compose from this machine's programs, so that the tests need no registry. */
import { realpathSync } from 'node:fs';
import type { Engine } from '../../src/environments/container-engine/engine.ts';
import { ensureImage } from '../../src/environments/docker/images/build.ts';
import { findProgram, hostNode, inImage, withLibraries } from '../../src/environments/docker/images/host-programs.ts';
import type { ContextEntry } from '../../src/environments/docker/images/recipe.ts';

const shell = ['sh', 'cat', 'chmod', 'chown', 'cp', 'mkdir', 'sleep'];

/** The programs and settings of each image, by the variable that selects it in the Compose files. */
const images = {
  ETCD_IMAGE: { programs: ['etcd'], settings: 'CMD ["etcd"]' },
  REDIS_IMAGE: { programs: [...shell, 'redis-server', 'redis-cli'], settings: 'VOLUME /data\nWORKDIR /data' },
  NODE_IMAGE: { programs: [...shell, 'node'], settings: 'RUN mkdir -m 1777 /tmp' },
};

async function programEntries(name: string): Promise<readonly ContextEntry[]> {
  if (name === 'node') {
    // Node stays at its own path, because some builds of it find their libraries relative to that.
    const entries = await hostNode(null);
    return entries.filter(({ kind, path }) => kind !== 'folder' && path !== inImage('/bin/sh'));
  }
  const found = await findProgram(name);
  if (found === null) throw new Error(`${name} is not installed.`);
  const from = realpathSync(found);
  const libraries = (await withLibraries([from])).filter((entry) => entry.kind !== 'copy' || entry.from !== from);
  return [...libraries, { kind: 'copy', path: inImage(`/bin/${name}`), from, executable: true }];
}

/** Returns the name of the image. */
export async function exampleImage(engine: Engine, variable: keyof typeof images): Promise<string> {
  const { programs, settings } = images[variable];
  const entries = (await Promise.all(programs.map(programEntries))).flat();
  const users = 'root:x:0:0::/:/bin/sh\nnode:x:1000:1000::/:/bin/sh\n';
  return await ensureImage(
    engine.docker,
    {
      role: 'service',
      dockerfile: `FROM scratch\nCOPY root/ /\n${settings}\n`,
      entries: [
        ...new Map(entries.map((entry) => [entry.path, entry])).values(),
        { kind: 'text', path: inImage('/etc/passwd'), text: users, executable: false },
        { kind: 'text', path: inImage('/etc/group'), text: 'root:x:0:\nnode:x:1000:\n', executable: false },
      ],
      architecture: engine.facts.architecture,
      parent: null,
      origin: 'a test',
      base: null,
    },
    { pull: 'never', progress: () => {}, signal: new AbortController().signal },
  );
}
