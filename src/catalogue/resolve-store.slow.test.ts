/** Reads Compose files with the real Compose, which needs no engine for that. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { messageOf } from '../core/errors.ts';
import { nodeNames } from '../core/ids.ts';
import type { ComposeOrigin } from '../protocol/origin.ts';
import { defineClientStore } from './client-store.ts';
import { describeMembers, readComposeOrigin } from './resolve-store.ts';

/** Returns the line that names the nodes, or the error. */
async function describe(text: string, fields: object = {}, selection: readonly string[] | null = []): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'compose-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'compose.yaml');
  writeFileSync(file, text);
  try {
    const store = { claim: 'linearizable', client: () => ({}), ...fields };
    const defined = defineClientStore({ files: [file], client: 'client.mjs', name: 'kv' }, store);
    const { store: system, open } = (await readComposeOrigin(defined, defined.origin as ComposeOrigin))(selection);
    system.claims({ bug: null, values: {} }, nodeNames(system.nodeCount ?? 1));
    return open === null ? describeMembers(system).join() : 'undecided';
  } catch (error) {
    return messageOf(error).replaceAll(/\S*\/compose\.yaml/g, 'compose.yaml');
  }
}

const project = `services:
  kv10: { image: 'kv:2' }
  kv2: { image: 'kv:1', ports: ['18080:8080', '9090'] }
  kv-init: { image: 'kv:1' }
  watcher: { image: 'kv:1', expose: [7000], deploy: { replicas: 2 } }
  dashboard: { image: dashboard, ports: ['3000:3000'] }
  debugger: { image: 'kv:1', profiles: [debug] }
`;

test('restores the nodes that earlier releases chose by image, except for jobs', async () => {
  expect(await describe(project, {}, null)).toMatchInlineSnapshot(
    `"Nodes: n1 is kv2:8080, n2 is kv10:8080, n3 is watcher-1:7000, n4 is watcher-2:7000. Without faults: dashboard, kv-init."`,
  );
});

test('restores a primary that has its own image, but not a shell', async () => {
  const text = `services:
  db-master: { image: db, expose: [1] }
  monitor: { image: monitor, expose: [2], scale: 2 }
  shell: { image: monitor }
`;
  expect(await describe(text, {}, null)).toBe(
    'Nodes: n1 is db-master:1, n2 is monitor-1:2, n3 is monitor-2:2. Without faults: shell.',
  );
});

test('follows services, skipServices, ports and roles', async () => {
  const roles = {
    watcher: { services: ['watcher'], serves: false },
    data: { services: ['kv2', 'kv1*'], ports: { client: 1 } },
  };
  expect([
    await describe(project, { services: ['kv10', 'kv2'], skipServices: ['dash*'], ports: { client: 80 } }),
    await describe(project, { services: ['kv2', 'watcher'], ports: { client: 9090 } }),
    await describe(project, { services: ['dashboard'] }, ['watcher:faults', 'kv2:1', 'kv10:2', 'kv-init:job']),
    await describe(project, { services: ['kv2'] }),
    await describe(project, { ports: { client: 9090 } }),
    await describe(project, { roles }),
  ]).toMatchInlineSnapshot(`
    [
      "Nodes: n1 is kv10:80, n2 is kv2:80. Without faults: kv-init, watcher-1, watcher-2.",
      "Nodes: n1 is kv2:9090, n2 is watcher-1 (no operations), n3 is watcher-2 (no operations). Without faults: dashboard, kv-init, kv10.",
      "Nodes: n1 is kv2:1, n2 is kv10:2, n3 is watcher-1 (no operations), n4 is watcher-2 (no operations). Without faults: dashboard, kv-init.",
      "undecided",
      "undecided",
      "Nodes: n1 is watcher-1 (no operations), n2 is watcher-2 (no operations), n3 is kv2:1, n4 is kv10:1. Without faults: dashboard, kv-init.",
    ]
  `);
});

test('explains mistakes in the definition', async () => {
  expect([
    await describe(project, { services: ['kv3'] }),
    await describe(project, { ports: { client: 18_080 } }),
    await describe(project, { image: 'kv' }),
    await describe(project, {}, ['kv2:http']),
  ]).toMatchInlineSnapshot(`
    [
      "Unknown service "kv3". Did you mean kv2? Known: dashboard, kv-init, kv10, kv2, watcher.",
      "18080 is a published port. Give the port inside the container, which is 8080.",
      "The field image of the store kv cannot be combined with a Compose file. Remove it.",
      "Write a service as NAME, NAME:PORT, NAME:faults or NAME:job; got "kv2:http".",
    ]
  `);
});

test('lists every setting that prevents isolation, unless its service is skipped', async () => {
  const text = `services:
  kv: { image: kv, expose: [80] }
  other1: { image: a, network_mode: host, pid: host, volumes: ['mine:/a', 'bound:/b', '/run/none/docker.sock:/s:ro'] }
  other2: { image: b, extra_hosts: ['outside:host-gateway'], command: --peer outside:80, external_links: [db] }
volumes:
  mine: { external: true }
  bound: { driver_opts: { type: none, o: bind, device: /srv/data } }
`;
  expect(await describe(text, { services: ['kv'] })).toMatchInlineSnapshot(`
    "harness cannot test this Compose project in isolation:
      other1 has network_mode: host, but needs an address of its own on the test's network.
      other1 has pid: host, which it would share with processes outside the test.
      other1 mounts the external volume mine, which holds your data.
      other1 mounts the volume bound, whose driver keeps its data outside the test.
      other1 mounts /run/none/docker.sock, which would let it control your other containers.
      other2 has external_links, which would connect it to containers outside the test.
      other2 connects to this machine as outside, which would bypass partitions and reach your own services.
    Override these settings in a second file (--compose compose.yaml,test.yaml), or list services that the store does not need in skipServices.
    In test.yaml, this gives the test new, empty volumes:
      volumes:
        mine: !override {}
        bound: !override {}"
  `);
  expect(await describe(text, { skipServices: ['other*'] }, ['kv:80'])).toBe('Nodes: n1 is kv:80.');
});

test("quotes Compose's error for a broken file in one line", async () => {
  expect(await describe('version: "3"\nservices: { kv: { imge: kv } }')).toMatch(
    /^Compose cannot read compose.yaml: .*imge.*$/,
  );
});

test('says how to get Compose', async () => {
  vi.stubEnv('PATH', '/nonexistent');
  // Vitest restores the variable only before the next test, which is after the next file has been loaded.
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await describe(project)).toMatchInlineSnapshot(
    `
    "Docker Compose is not installed: neither "docker compose" nor "docker-compose" works. Install version 2 or newer: https://docs.docker.com/compose/install/
    To simulate the store without Docker, run harness export on another machine, and set HARNESS_EXPORT to its file."
  `,
  );
});
