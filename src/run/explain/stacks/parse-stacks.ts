/** Parses the thread dumps of Go, the JVM and Python's faulthandler. */
import { readFileSync } from 'node:fs';
import { ignoreErrors } from '../../../core/errors.ts';
import { isLibraryFrame } from '../../../core/observed/stack-trace.ts';
import type { StackFrame, ThreadGroup } from '../../../report/node-stacks.ts';

export interface Thread extends Omit<ThreadGroup, 'count'> {
  readonly noun: 'goroutine' | 'thread';
  /** The address of the lock for which the thread waits, if the dump has it. */
  readonly lock?: string | undefined;
  /** The addresses of the locks that the thread holds. Only the JVM prints them. */
  readonly held?: readonly string[];
}

export const waits = { lock: 'on a lock', send: 'in a channel send', put: 'on a full queue' } as const;

/** Returns the threads that have a frame of the user's code. */
export const parseStacks = (dump: string): readonly Thread[] =>
  dump
    .split(/^(?=goroutine \d+ |"|(?:Current t|T)hread 0x|JNI global ref)/m)
    .flatMap((text) => {
      if (text.startsWith('goroutine ')) return parseGoroutine(text);
      if (/^".*\n\s*java\.lang\.Thread\.State/.test(text)) return parseJavaThread(text);
      return /^(?:Current t|T)hread 0x/.test(text) ? parsePythonThread(text) : [];
    })
    .filter(({ frames }) => frames.length > 0);

/** `pattern` has a group for each field of a frame. `calls` are the library functions above the user's innermost frame. */
function readFrames(text: string, pattern: RegExp): { frames: StackFrame[]; calls: string[] } {
  const frames: StackFrame[] = [];
  const calls: string[] = [];
  for (const { 0: whole, groups: { name = '', file = '', line } = {} } of text.matchAll(pattern)) {
    if (!isLibraryFrame(whole, name) && line !== undefined) frames.push({ function: name, file, line: Number(line) });
    else if (frames.length === 0) calls.push(name);
  }
  return { frames, calls };
}

const goWaits: readonly (readonly [state: RegExp, wait: string])[] = [
  [/^chan send/, waits.send],
  [/^chan receive/, 'in a channel receive'],
  [/^select/, 'in a select'],
];

/** Turns `course/raft.(*Raft).apply` into `raft.Raft.apply`. */
const shortenGoName = (name: string): string => name.replace(/^[^[(]*\//, '').replaceAll(/[(*)]/g, '');

function parseGoroutine(text: string): Thread {
  const { frames, calls } = readFrames(text, /^(?!created by )(?<name>\S+)\(.*\)\n\s*(?<file>.+\.go):(?<line>\d+)/gm);
  // The compiler wraps the call of a go statement in a function, which has the line of that statement.
  const outermost = frames.at(-1);
  if (frames.length > 1 && text.split('created by ')[1]?.includes(`${outermost?.file}:${outermost?.line} `) === true)
    frames.pop();
  const state = /\[(.*?)[,\]]/.exec(text)?.[1] ?? '';
  const call = calls.findLast((name) => !name.startsWith('runtime.'));
  const own = call === undefined ? goWaits.find(([pattern]) => pattern.test(state))?.[1] : `in ${shortenGoName(call)}`;
  const isLocking = calls.some((name) => /^sync\.\(\*(?:RW)?Mutex\)\.R?Lock$/.test(name));
  return {
    noun: 'goroutine',
    wait: state.startsWith('runn') ? '' : isLocking ? waits.lock : (own ?? ''),
    frames: frames.map((frame) => ({ ...frame, function: shortenGoName(frame.function).replace(/^[^.]*\./, '') })),
    lock: /Mutex\)\.(?:lockSlow|R?Lock)\((0x\w+)\)/.exec(text)?.[1],
  };
}

const shortenJavaName = (name: string): string => name.split('.').slice(-2).join('.');

function parseJavaThread(text: string): Thread {
  const { frames, calls } = readFrames(text, /^\s+at (?<name>[^\s(]+)\((?<file>[^:)]*)(?::(?<line>\d+))?\)/gm);
  const lock = /- (?:waiting to (?:re-)?lock.*?|parking to wait for +)<(\w+)>(?! .*(?:Condition|Latch|Future|Queue))/;
  const address = lock.exec(text)?.[1];
  const call = calls.at(-1);
  const released = /- waiting (?:on|to re-lock in wait\(\)) <(\w+)>/.exec(text)?.[1];
  return {
    noun: 'thread',
    wait: address !== undefined ? waits.lock : call === undefined ? '' : `in ${shortenJavaName(call)}`,
    frames: frames.map((frame) => ({ ...frame, function: shortenJavaName(frame.function) })),
    lock: address,
    held: [...text.matchAll(/- locked <(\w+)>/g)].flatMap(([, one = '']) => (one === released ? [] : one)),
  };
}

/** Python prints no frame for a function in C, such as that of a lock, so the wait is read from the source line. */
function parsePythonThread(text: string): Thread {
  const { frames, calls } = readFrames(text, /^\s*File "(?<file>.+)", line (?<line>\d+) in (?<name>.+)/gm);
  const { file = '', line = 0 } = frames[0] ?? {};
  const call = calls.at(-1);
  const source = ignoreErrors(() => readFileSync(file, 'utf8').split('\n')[line - 1]) ?? '';
  const isLocking = /^\s*with\b[^(]*:|\.acquire\(/.test(source);
  const wait = call === 'put' ? waits.put : call === undefined ? '' : `in ${call}`;
  return { noun: 'thread', wait: isLocking ? waits.lock : wait, frames };
}
