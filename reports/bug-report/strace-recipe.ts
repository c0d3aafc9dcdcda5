/** Explains how to inject the fault of a case into a real server with strace (see "Tampering" in strace(1)). */
import { basename } from 'node:path';
import { codeBlock, codeSpan } from '../rows/markdown.ts';
import { quoteLiteral } from '../../src/core/shell-quote.ts';
import type { DiskBugFacts } from '../../src/report/bug-facts.ts';

type Input = Pick<DiskBugFacts, 'problem' | 'hit' | 'calls' | 'trigger' | 'starts' | 'isPrepared'>;

function whyImpossible({ problem: { effect }, hit: { systemCall, site } }: Input): string | null {
  if (effect === 'short')
    return 'it can report a short write, but then writes nothing. A nearly full file system cuts writes like this';
  if (effect.startsWith('power'))
    return 'it cannot discard unsynced data. That needs a tool such as dm-log-writes or a virtual machine';
  if (systemCall === '') return 'it cannot select this system call, such as `msync` or `io_submit`, by its file';
  const isSyncWrite = site.call === 'sync' && !systemCall.endsWith('sync');
  return isSyncWrite ? 'only the sync of a synchronous write failed, and strace would skip the write too' : null;
}

/**
 * Returns the paths for strace's `-P`, which limits the fault to calls on those paths. Returns none if the file is new
 * and its name seems to contain a random part or a pid, because the name would differ in the reader's run.
 */
function listPaths({ hit: { path, site, systemCall }, calls, trigger }: Input, folder: string): readonly string[] {
  if (path === '') return [folder || '/'];
  const isNew = !calls.some((one) => one.at < trigger.at && (one.path === path || one.target === path));
  if (isNew && site.file !== path && /[1-9][\da-z]{4}|tmp\w{6}/i.test(basename(path))) return [];
  // strace resolves a file descriptor to its absolute path, but compares a path argument as the program wrote it. A
  // call that takes a path therefore needs the relative path too.
  const hasDescriptor = ['write', 'sync', 'allocate'].includes(site.call) || systemCall === 'ftruncate';
  return [`${folder}/${path}`, ...(hasDescriptor || folder === '' ? [] : [path])];
}

/**
 * Returns the number for strace's `when=`: the position of the affected call among the matching calls of its thread.
 * `calls` lists a synchronous write twice, as a write and as a sync. It counts once here, because strace sees only one
 * system call.
 */
const countCalls = ({ hit, calls, trigger }: Input, isByPath: boolean): number =>
  calls
    .slice(0, calls.indexOf(hit) + 1)
    .filter(({ at, thread, systemCall }) => at >= trigger.at && thread === hit.thread && systemCall === hit.systemCall)
    .filter(({ site, path }) => (site.call !== 'sync' || hit.site.call === 'sync') && (!isByPath || path === hit.path))
    .length;

/**
 * Whether the recipe makes strace pause the thread after the call. The pause is needed in two cases:
 *
 * - For a kill, the shell kills the node during the pause. A signal sent by strace would arrive before the call.
 * - For a single error, the shell detaches strace during the pause. Otherwise strace would inject the error again on
 *   another thread.
 */
const holdsThread = ({ problem, trigger }: Input): boolean =>
  problem.effect === 'kill' || (problem.persists !== true && trigger.kind !== 'start');

function formatCommands(input: Input, paths: readonly string[]): readonly string[] {
  const {
    problem: { effect, persists },
    hit: { systemCall },
    trigger,
  } = input;
  const action = [
    ...(effect === 'kill' ? [] : [`error=${effect.toUpperCase()}`]),
    ...(holdsThread(input) ? ['delay_exit=10s'] : []),
  ];
  const strace = [
    'rm -f strace.log; strace -f -y -o strace.log',
    ...(paths.length === 0 ? [`-e trace=${systemCall}`] : paths.map((one) => `-P ${quoteLiteral(one)}`)),
    `-e inject=${systemCall}:${action.join(':')}:when=${countCalls(input, paths.length > 0)}${persists === true ? '+' : ''}`,
    trigger.kind === 'start' ? 'COMMAND &' : '-p PID &',
  ].join(' ');
  const stop = effect === 'kill' ? "kill -9 $(awk '/DELAYED/ { print $1 }' strace.log)" : 'kill $!';
  return [
    strace,
    ...(holdsThread(input)
      ? [`timeout 60 sh -c 'until grep -qs DELAYED strace.log; do sleep 0.01; done'; ${stop}`]
      : []),
  ];
}

/**
 * Returns the instructions for injecting the fault with strace, or the reason why strace cannot inject it, as Markdown
 * paragraphs.
 */
export function describeStrace(input: Input): readonly string[] {
  const why = whyImpossible(input);
  if (why !== null) return [`strace cannot inject this fault: ${why}.`];
  const { problem, hit, trigger, starts } = input;
  const folder = starts.find(({ node }) => node === hit.node)?.folder ?? '';
  const paths = listPaths(input, folder);
  const next = trigger.kind === 'admin' ? `call ${codeSpan(trigger.name)}` : 'let the clients write';
  const notes: readonly (readonly [applies: boolean, text: string])[] = [
    [
      true,
      'This recipe was derived from the calls above, and was not run. `when` counts per thread, so check in `strace.log` that it hit the marked call.',
    ],
    [
      paths.length === 0,
      'The name of the file seems to be random, so strace counts the calls on all files and sockets. Pause the clients until the fault.',
    ],
    [paths.length > 0 && hit.site.file !== hit.path, 'The number in the name of the file may differ in your run.'],
    [
      hit.systemCall.startsWith('open'),
      'strace also counts the opens that change nothing, which are not listed above.',
    ],
    [
      problem.effect === 'kill',
      'The delay holds the thread after the call. If the node has other processes, kill them too.',
    ],
    [
      problem.persists === true,
      'strace fails all later calls of this kind, and no others. Stop it before the restart.',
    ],
    [
      hit.site.call === 'sync' && problem.effect === 'eio',
      "Like Linux, the simulation drops a file's dirty pages after a failed sync; the steps say if any were lost. strace keeps them, so it cannot repeat a result that needs that loss.",
    ],
    [
      holdsThread(input) && problem.effect !== 'kill',
      'The delay holds the thread until strace has detached, so that the error does not recur on another thread.',
    ],
  ];
  return [
    trigger.kind === 'start'
      ? `The call is part of ${trigger.at > 0 ? 'the restart' : input.isPrepared ? 'the second start' : 'the first start'} of ${hit.node}. For that start, run its command under strace, and then follow the remaining steps:`
      : `Follow the steps before the one that leads to the fault. Then attach to the process of ${hit.node}${folder === '' ? ' in its container' : ''}, ${next} from another shell at once, and follow the remaining steps:`,
    codeBlock(formatCommands(input, paths)),
    notes.flatMap(([applies, text]) => (applies ? `- ${text}` : [])).join('\n'),
  ];
}
