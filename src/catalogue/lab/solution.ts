/** Reads a solution of the 6.5840 labs: its layout, and the parts that the student has written so far. */
import { existsSync, readFileSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { UsageError } from '../../core/errors.ts';

/** The folders of the packages. The course renamed them in 2025. */
const layouts = [
  { raft: 'raft1', service: 'kvraft1', persister: 'tester1' },
  { raft: 'raft', service: 'kvraft', persister: 'raft' },
] as const;

export interface Solution {
  /** The real path of the course's `src` folder. */
  readonly folder: string;
  readonly layout: (typeof layouts)[number];
  /** The text before `labrpc` in an import: `6.5840/`, `../`, or nothing in a GOPATH. */
  readonly importPrefix: string;
  readonly hasStart: boolean;
  readonly hasPersistence: boolean;
  readonly hasRaftSnapshots: boolean;
  readonly hasService: boolean;
  readonly hasServiceSnapshots: boolean;
  /** Whether the course's tests call CondInstallSnapshot, as in 2021 and 2022. */
  readonly asksBeforeInstall: boolean;
  /** Whether the course's snapshot tests reject an index that is applied twice, as they do since 2022. */
  readonly rejectsRepeats: boolean;
}

/** The files of the course's tests, other than `*_test.go`. */
const testerFile = /\/(?:(?:config|test|proxy|persister)|(?:raft1|rsm)\/server)\.go$/;

/** `path` is the `src` folder, its parent, or a lab's folder. Throws a UsageError if there is no solution. */
export function readSolution(path: string): Solution {
  const { folder, layout } = locate(path);
  const raft = readCode(join(folder, layout.raft));
  const service = readCode(join(folder, layout.service)).own;
  const importPrefix = /"((?:[^"\s]*\/)?)labrpc"/.exec(raft.own)?.[1];
  if (importPrefix === undefined)
    throw new UsageError(`${join(folder, layout.raft)} does not import labrpc, so harness cannot carry its RPCs.`);
  const [, command, start = ''] = /^func \([^)]*Raft\) Start\((\w+)(.*?)^\}/ms.exec(raft.own) ?? [];
  const hasEmptySnapshot = /Raft\) Snapshot\([^)]*\)\s*\{\s*\}/.test(raft.own);
  return {
    folder,
    layout,
    importPrefix,
    hasStart: command === undefined || start.includes(command),
    hasPersistence:
      /\.Save(?:RaftState|StateAndSnapshot)?\(/.test(raft.own) && /\.(?:Decode|Unmarshal)\(/.test(raft.own),
    hasRaftSnapshots:
      !hasEmptySnapshot &&
      /Raft\) Snapshot\(\w+ int, \w+ \[\]byte\)\s*\{/.test(raft.own) &&
      (layout.raft === 'raft1' || /\bSnapshotValid\b/.test(raft.own)),
    hasService: ['.Call(', '.Start(', ...(layout.raft === 'raft1' ? ['.Submit('] : [])].every((call) =>
      service.includes(call),
    ),
    hasServiceSnapshots:
      !hasEmptySnapshot && /snapshot/i.test(service) && !/\) Restore\([^)]*\)\s*\{\s*\}/.test(service),
    asksBeforeInstall:
      raft.own.includes(') CondInstallSnapshot(') &&
      (raft.tester.includes('.CondInstallSnapshot(') || !raft.tester.includes('SnapshotValid')),
    rejectsRepeats: raft.tester.includes('expected index'),
  };
}

function locate(path: string): Pick<Solution, 'folder' | 'layout'> {
  const advice = "Pass the course's src folder, which contains labrpc and either raft or raft1.";
  if (!existsSync(path)) throw new UsageError(`The folder ${path} does not exist. ${advice}`);
  for (const folder of [path, join(path, 'src'), dirname(resolve(path))]) {
    const has = (name: string): boolean => listGoFiles(join(folder, name)).length > 0;
    const layout = has('labrpc') ? layouts.find(({ raft }) => has(raft)) : undefined;
    if (layout !== undefined) return { folder: realpathSync(folder), layout };
  }
  throw new UsageError(`${path} has no solution of the 6.5840 labs. ${advice}`);
}

/** Returns the paths of the Go files in and below a folder, without tests and the files that Go ignores. */
export function listGoFiles(folder: string): readonly string[] {
  if (!existsSync(folder) || !statSync(folder).isDirectory()) return [];
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.go') && !/_test\.go$|(?:^|\/)[._]/.test(name))
    .map((name) => join(folder, name));
}

const literalOrComment = /"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|`[^`]*`|\/\/[^\n]*|\/\*.*?\*\//gs;

/** Leaves out comments, because those of the skeleton contain example code. */
function readCode(folder: string): { own: string; tester: string } {
  const code = { own: '', tester: '' };
  for (const file of listGoFiles(folder)) {
    const text = readFileSync(file, 'utf8').replace(literalOrComment, (found) => (found.startsWith('/') ? '' : found));
    code[testerFile.test(file) ? 'tester' : 'own'] += `${text}\n`;
  }
  return code;
}
