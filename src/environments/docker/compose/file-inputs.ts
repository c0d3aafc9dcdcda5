/**
 * Lists the additional files, such as an `env_file`, and the environment variables that Compose reads for a project.
 * Compose's resolved output no longer names them, so this parses the YAML. See
 * https://docs.docker.com/reference/compose-file/.
 */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { parse } from 'yaml';
import { runCompose } from './program.ts';

export interface FileInputs {
  /**
   * The absolute paths that `include`, `extends`, `env_file` and `label_file` refer to. Some of these files may not
   * exist.
   */
  readonly files: ReadonlySet<string>;
  readonly variables: ReadonlySet<string>;
}

type Paths = string | readonly (string | { readonly path: string })[] | null;
type Variables = readonly string[] | { readonly [name: string]: unknown } | null;

interface ComposeFile {
  readonly include?:
    | readonly (string | { readonly path: Paths; readonly env_file?: Paths; readonly project_directory?: string })[]
    | null;
  readonly services?: {
    readonly [name: string]: {
      readonly extends?: { readonly file?: string } | null;
      readonly env_file?: Paths;
      readonly label_file?: Paths;
      readonly environment?: Variables;
      readonly build?: { readonly args?: Variables } | null;
    } | null;
  } | null;
}

/** `given` has the absolute paths of the project's Compose files, which Compose must already have validated. */
export async function listFileInputs(given: readonly string[]): Promise<FileInputs> {
  const projectFolder = dirname(given[0] as string);
  const files = new Set<string>();
  const variables = new Set<string>();
  const visited = new Set<string>();
  const locate = async (paths: Paths | undefined, folder: string): Promise<readonly string[]> => {
    const texts = [paths ?? []].flat().map((one) => (typeof one === 'string' ? one : one.path));
    return (await interpolate(texts, projectFolder)).map((path) => resolve(folder, path));
  };
  const addEnvFile = (path: string): void => {
    files.add(path);
    const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
    for (const name of [...listReferences(text), ...(text.match(/^\w+$/gm) ?? [])]) variables.add(name);
  };
  const visit = async (path: string, folder: string): Promise<void> => {
    if (!given.includes(path)) files.add(path);
    if (visited.has(path) || !existsSync(path)) return;
    visited.add(path);
    const content = (parse(readFileSync(path, 'utf8'), { merge: true, logLevel: 'silent' }) ?? {}) as ComposeFile;
    for (const name of listReferences(JSON.stringify(content))) variables.add(name);
    for (const entry of content.include ?? []) {
      const include = typeof entry === 'string' ? { path: entry } : entry;
      const paths = await locate(include.path, folder);
      const [own = dirname(paths[0] as string)] = await locate(include.project_directory, folder);
      const envFiles = await locate(include.env_file ?? resolve(own, '.env'), folder);
      // Skip the project's own .env, because it may also configure the test client. Only the variables that Compose
      // uses from it are checked for changes.
      for (const file of envFiles) if (file !== resolve(projectFolder, '.env')) addEnvFile(file);
      for (const file of paths) await visit(file, own);
    }
    for (const service of Object.values(content.services ?? {})) {
      for (const name of [service?.environment, service?.build?.args].flatMap(listPassedOn)) variables.add(name);
      for (const paths of [service?.env_file, service?.label_file])
        for (const file of await locate(paths, folder)) addEnvFile(file);
      for (const file of await locate(service?.extends?.file, folder)) await visit(file, dirname(file));
    }
  };
  for (const path of given) await visit(path, projectFolder);
  return { files, variables };
}

/** Lists the variables in `$NAME` and `${NAME}`. Two dollar signs stand for a literal one. */
const listReferences = (text: string): readonly string[] =>
  text.replaceAll('$$', '').match(/(?<=\$\{?)[a-z_]\w*/gi) ?? [];

/** Lists the variables that have no value in the file, and so take it from the environment. */
const listPassedOn = (variables: Variables | undefined): readonly string[] =>
  Array.isArray(variables)
    ? (variables as readonly string[]).filter((entry) => !entry.includes('='))
    : Object.entries(variables ?? {}).flatMap(([name, value]) => (value === null ? name : []));

/**
 * Expands the variables in the texts exactly as Compose does, by passing the texts to it as the command of a dummy
 * service.
 */
async function interpolate(texts: readonly string[], projectFolder: string): Promise<readonly string[]> {
  if (!texts.some((text) => text.includes('$'))) return texts;
  const json = await runCompose({
    words: [
      '--project-directory',
      projectFolder,
      '--project-name',
      'harness',
      '--file',
      '-',
      'config',
      '--format',
      'json',
    ],
    input: JSON.stringify({ services: { paths: { image: 'none', command: texts } } }),
    failure: `Compose cannot resolve ${texts.join(', ')}`,
  });
  return (JSON.parse(json) as { services: { paths: { command: readonly string[] } } }).services.paths.command;
}
