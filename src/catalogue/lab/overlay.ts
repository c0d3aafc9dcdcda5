/**
 * The files that turn a solution into a node program. Go's `-overlay` compiles them as if they were in the student's
 * folder, which stays unchanged. Edits of the course's files keep their line numbers.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { UsageError } from '../../core/errors.ts';
import { type Solution, listGoFiles } from './solution.ts';

/** The adapter's package, as a folder of the solution. */
export const adapterPackage = 'harness-adapter';

/** The Go sources are not copied to `dist`. */
const adapterFolder = fileURLToPath(new URL('./adapter', import.meta.url)).replace(
  /\/dist(\/src\/catalogue\/lab\/adapter)$/,
  '$1',
);

type File = readonly [path: string, text: string];

export function createOverlay(solution: Solution, isService: boolean): readonly File[] {
  const { folder, layout, importPrefix } = solution;
  const readAdapter = (name: string): string =>
    readFileSync(join(adapterFolder, `${name}.go`), 'utf8').replaceAll('"lab/', () => `"${importPrefix}`);
  const names = ['main', 'rpc', 'disk', ...(isService ? ['clerks', layout.service] : ['raft'])];
  const files: File[] = [
    ...names.map((name): File => [join(folder, adapterPackage, `${name}.go`), readAdapter(name)]),
    [join(folder, adapterPackage, 'solution.go'), declareSolution(solution, isService)],
    [join(folder, 'labrpc', 'harness-output.go'), readAdapter('output')],
    redirectCall(join(folder, 'labrpc'), 'ClientEnd', 'method'),
    extendType(join(folder, layout.persister), 'Persister', persisterAccess),
  ];
  if (layout.persister === 'tester1')
    files.push(
      redirectCall(join(folder, 'tester1'), 'Clnt', 'server, method'),
      ...disableAnnotations(join(folder, 'tester1')),
    );
  else if (isService) files.push(extendType(join(folder, 'kvraft'), 'KVServer', raftAccess));
  return files;
}

function declareSolution(solution: Solution, isService: boolean): string {
  const { layout, importPrefix, hasPersistence, asksBeforeInstall, rejectsRepeats } = solution;
  const hasSnapshots = isService ? solution.hasServiceSnapshots : solution.hasRaftSnapshots;
  return [
    'package main',
    `import raft "${importPrefix}${layout.raft}"`,
    `import storage "${importPrefix}${layout.persister}"`,
    'var makeRaft, persister = raft.Make, storage.MakePersister()',
    ...Object.entries({ hasPersistence, hasSnapshots, asksBeforeInstall, rejectsRepeats }).map(
      ([name, value]) => `const ${name} = ${value}`,
    ),
  ].join('\n');
}

const persisterAccess = `
func (p *Persister) HarnessRestore(state, snapshot []byte) { p.raftstate, p.snapshot = state, snapshot }
func (p *Persister) HarnessContents() ([]byte, []byte) { p.mu.Lock(); defer p.mu.Unlock(); return p.raftstate, p.snapshot }`;

const raftAccess = 'func HarnessRaft(server *KVServer) interface{} { return server.rf }';

const readPackage = (folder: string): readonly File[] =>
  listGoFiles(folder).map((path) => [path, readFileSync(path, 'utf8')]);

const declarationOf = (type: string): RegExp => new RegExp(String.raw`^(?:type)?\s+${type}\s+struct\s*\{`, 'm');

/** Appends code to the file that declares a type. */
function extendType(folder: string, type: string, code: string): File {
  const found = readPackage(folder).find(([, text]) => declarationOf(type).test(text));
  if (found === undefined)
    throw new UsageError(`${folder} does not declare the type ${type}. Restore the course's declaration.`);
  return [found[0], `${found[1]}\n${code}\n`];
}

/** Makes the method `Call` of a type call the new field `HarnessCall`. `strings` names its first parameters. */
function redirectCall(folder: string, type: string, strings: string): File {
  const signature = `(${strings} string, args, reply interface{}) bool`;
  const method = `func (c *${type}) Call${signature} { return c.HarnessCall(${strings}, args, reply) }`;
  const [path, text] = extendType(folder, type, method);
  const original = new RegExp(String.raw`^(func \(\w+ \*${type}\) )Call\(`, 'm');
  return [path, text.replace(original, '$1_(').replace(declarationOf(type), `$& HarnessCall func${signature};`)];
}

/** Since 2026, annotations are sent to the tester's process, which does not exist here. */
const disableAnnotations = (folder: string): readonly File[] =>
  readPackage(folder)
    .filter(([path]) => path.endsWith('/annotator.go'))
    .map(([path, text]) => [
      path,
      text.replaceAll(
        /^func [A-Z]\w*\([^)]*\) (int64 )?\{/gm,
        (start, result) => `${start} return ${result ? 0 : ''};`,
      ),
    ]);
