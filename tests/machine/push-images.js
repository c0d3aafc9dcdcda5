// push-images.js FOLDER: combines the layers that images.sh has written to the folder, and pushes the images to the
// machine's registry. They stand in for the official images of the same names. Like those, each has several layers and
// an index of two architectures.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';

const [, , folder = '.'] = process.argv;
const path = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const Entrypoint = ['docker-entrypoint.sh'];
const data = '/var/lib/postgresql/data';

/** The images by name, which is also the name of their top layer. */
const images = {
  debian: { tags: ['bookworm-slim'], config: { Cmd: ['bash'] } },
  node: { tags: ['26-slim', '26-bookworm-slim'], config: { Entrypoint, Cmd: ['node'] } },
  etcd: { tags: ['3'], config: { Cmd: ['etcd'], ExposedPorts: { '2379/tcp': {}, '2380/tcp': {} } } },
  redis: {
    tags: ['7'],
    config: {
      Entrypoint,
      Cmd: ['redis-server'],
      WorkingDir: '/data',
      Volumes: { '/data': {} },
      ExposedPorts: { '6379/tcp': {} },
    },
  },
  postgres: {
    tags: ['15'],
    config: {
      Entrypoint,
      Cmd: ['postgres'],
      Env: [`${path}:/usr/lib/postgresql/15/bin`, `PGDATA=${data}`],
      Volumes: { [data]: {} },
      ExposedPorts: { '5432/tcp': {} },
      StopSignal: 'SIGINT',
    },
  },
};

/** @typedef {Uint8Array<ArrayBuffer> | string} Body */

/** @param {Body} body */
const digestOf = (body) => `sha256:${createHash('sha256').update(body).digest('hex')}`;
/** @param {string} type */
const mediaType = (type) => `application/vnd.oci.image.${type}`;
/** @param {string} type @param {Body} body */
const describe = (type, body) => ({ mediaType: mediaType(type), digest: digestOf(body), size: body.length });
/** @param {string} url @param {string} accept */
const exists = async (url, accept) => (await fetch(url, { method: 'HEAD', headers: { accept } })).ok;

/** @param {string} url @param {Body} body @param {string} type */
async function put(url, body, type) {
  const response = await fetch(url, { method: 'PUT', body, headers: { 'content-type': type } });
  if (!response.ok) throw new Error(await response.text());
}

/** @param {string} repository @param {string} type @param {Body} body */
async function pushBlob(repository, type, body) {
  const blob = describe(type, body);
  const { headers } = await fetch(`${repository}/blobs/uploads/`, { method: 'POST' });
  await put(`${headers.get('location')}&digest=${blob.digest}`, body, 'application/octet-stream');
  return blob;
}

/** @param {string} repository @param {string} type @param {object} content @param {string} [tag] */
async function pushManifest(repository, type, content, tag) {
  const body = JSON.stringify({ schemaVersion: 2, mediaType: mediaType(type), ...content });
  const manifest = describe(type, body);
  await put(`${repository}/manifests/${tag ?? manifest.digest}`, body, manifest.mediaType);
  return manifest;
}

for (const [name, { tags, config: settings }] of Object.entries(images)) {
  const repository = `http://127.0.0.1:5000/v2/library/${name}`;
  if (await exists(`${repository}/manifests/${tags.at(-1)}`, mediaType('index.v1+json'))) continue;
  const archives = [...new Set(['debian', 'mirror', name])].map((layer) =>
    readFileSync(join(folder, `${layer}.tar.gz`)),
  );
  const layers = await Promise.all(archives.map((archive) => pushBlob(repository, 'layer.v1.tar+gzip', archive)));
  const created = '2025-01-01T00:00:00Z';
  const image = {
    created,
    config: { Env: [path], ...settings },
    rootfs: { type: 'layers', diff_ids: archives.map((archive) => digestOf(gunzipSync(archive))) },
    history: archives.map(() => ({ created })),
  };
  const manifests = [];
  // Both entries have the host's files. The second one only makes the engine choose.
  for (const architecture of ['arm64', 'amd64']) {
    const platform = { architecture, os: 'linux' };
    const config = await pushBlob(repository, 'config.v1+json', JSON.stringify({ ...platform, ...image }));
    manifests.push({ ...(await pushManifest(repository, 'manifest.v1+json', { config, layers })), platform });
  }
  for (const tag of tags) await pushManifest(repository, 'index.v1+json', { manifests }, tag);
}
