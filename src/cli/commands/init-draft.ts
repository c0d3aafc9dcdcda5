/** Drafts a configuration for the Compose file or Dockerfile in the current folder. */
import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { inspect } from 'node:util';
import { nameAfterFolder } from '../../catalogue/client-store.ts';
import { isUsageError } from '../../core/errors.ts';
import { readProject } from '../../environments/docker/compose/read-project.ts';
import { requireIsolation } from '../../environments/docker/compose/refusals.ts';
import { readLastStage } from './init-dockerfile.ts';

export interface Draft {
  /** Sentences about the files that were found. */
  readonly findings: readonly string[];
  readonly fields: readonly Field[];
}

/** A field of `defineStore`, with its value as code, or with an example if the user must fill it in. */
type Field = { readonly name: string } & (
  | { readonly code: string }
  | { readonly hint: string; readonly example: string }
);

const literal = (value: unknown): string =>
  Array.isArray(value) ? `[${value.map(literal).join(', ')}]` : inspect(value, { breakLength: Infinity });
const filled = (name: string, value: unknown): Field => ({ name, code: literal(value) });

const missing = {
  ports: { name: 'ports', hint: 'the port on which a node accepts clients', example: '{ client: 8080 }' },
  data: { name: 'data', hint: 'the folders that must survive a restart, or [] for none', example: "['/var/lib/kv']" },
  // Nodes that do not know each other would be separate stores, and violate every claim.
  environment: {
    name: 'environment',
    hint: 'the variables with which a node finds its peers (for arguments, use command instead)',
    example: "(me, all) => ({ NAME: me.name, PEERS: all.map((node) => node.client).join(',') })",
  },
  claim: { name: 'claim', hint: 'the consistency model that the store guarantees', example: "'linearizable'" },
  client: {
    name: 'client',
    hint: 'how to read and write a key on one node',
    example: `({ url, host, port }) => {
  // Returning means that the operation succeeded; throwing leaves its outcome unknown.
  const request = async (key, options) => {
    const response = await fetch(\`\${url}/\${key}\`, options);
    if (!response.ok) throw new Error(await response.text());
    return await response.text();
  };
  return {
    read: async (key) => JSON.parse(await request(key)), // null if the key does not exist
    write: (key, value) => request(key, { method: 'PUT', body: JSON.stringify(value) }),
  };
}`,
  },
};

/** Compose looks for its files in this order, and combines any base file with any override file. */
const composeFiles = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
const overrideFiles = ['compose', 'docker-compose'].flatMap((name) => [
  `${name}.override.yml`,
  `${name}.override.yaml`,
]);

const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;

/** Returns null if the folder has neither file. A Compose file takes precedence, because it describes the cluster. */
export async function draftStore(): Promise<Draft | null> {
  const base = composeFiles.find(isFile);
  const override = overrideFiles.find(isFile);
  if (base !== undefined) return await draftCompose(override === undefined ? [base] : [base, override]);
  const dockerfile = ['Dockerfile', 'dockerfile'].find(isFile);
  return dockerfile === undefined ? null : draftDockerfile(dockerfile);
}

async function draftCompose(files: readonly string[]): Promise<Draft> {
  const findings = [`Found ${files.join(' and ')}.`];
  const fields = [filled('compose', files.length === 1 ? files[0] : files)];
  try {
    const project = await readProject(files.map((file) => resolve(file)));
    findings.push(
      `Services: ${project.services.map(({ name }) => name).join(', ')}.`,
      "Each test starts them once to find the nodes. To decide yourself, add services: ['kv*'] and ports: { client: 8080 }.",
    );
    requireIsolation(project);
  } catch (error) {
    if (!isUsageError(error)) throw error;
    findings.push('', `Fix this before the first test. ${error.message}`);
  }
  return { findings, fields: [...fields, missing.claim, missing.client] };
}

function draftDockerfile(file: string): Draft {
  const stage = readLastStage(readFileSync(file, 'utf8'));
  const { ports = [], volumes = [], unresolved = [] } = stage ?? {};
  const [client] = ports;
  const isComplete = (keyword: string): boolean => !unresolved.some((text) => text.startsWith(keyword));
  return {
    findings: [
      stage === null
        ? `Found ${file}, but no FROM in it. Check that it is complete and saved as UTF-8.`
        : `Found ${file}. Exposed TCP ports: ${ports.join(', ') || 'none'}. Volumes: ${volumes.join(', ') || 'none'}.`,
      ...(unresolved.length === 0 ? [] : [`Could not resolve ${unresolved.join(', ')}.`]),
    ],
    fields: [
      filled('build', '.'),
      filled('nodeCount', 3),
      ports.length === 1 && isComplete('EXPOSE')
        ? filled('ports', { client })
        : { ...missing.ports, ...(ports.length > 1 && { example: literal({ client, peer: ports[1] }) }) },
      volumes.length > 0 && isComplete('VOLUME') ? filled('data', volumes) : missing.data,
      missing.environment,
      missing.claim,
      missing.client,
    ],
  };
}

/** Returns the text of the configuration. Loading it fails until the user has filled in every field. */
export function renderDraft({ fields }: Draft): string {
  const name = literal(nameAfterFolder(process.cwd()));
  return `// Configures the store that harness tests in this folder. Replace each todo(), then run: npx harness test
import { defineConfig, defineStore } from 'harness-ts';

const store = defineStore({
  name: ${name},
${fields
  .map(renderField)
  .join('\n')
  .replaceAll(/^(?=.)/gm, '  ')}
});

export default defineConfig({ systems: [store], defaults: { system: store.name } });

function todo(field) {
  throw new Error(\`\${field} is not filled in. Replace todo('\${field}'); the comment above it has an example.\`);
}
`;
}

function renderField(field: Field): string {
  if ('code' in field) return `${field.name}: ${field.code},`;
  const comment = `Fill in ${field.hint}:\n${field.name}: ${field.example},`.replaceAll(/^/gm, '// ');
  return `\n${comment}\n${field.name}: todo('${field.name}'),`;
}
