/** Reads the stacks that the supervisor reports. `stack_describe` in `native/tracing/tracing.h` has the format. */
import { createHash } from 'node:crypto';
import type { CallSite } from '../../../core/observed/disk-calls.ts';
import type { SiteAliases } from '../../../core/observed/site-aliases.ts';

export type CallStack = Pick<CallSite, 'stack' | 'code' | 'functions' | 'alias'>;

export type Frame = Readonly<Record<'binary' | 'offset' | 'file' | 'symbol', string>>;

const maxFunctions = 8;

const runtimeFile = /^(ld|libc|libc\+\+|libstdc\+\+|libpthread|libuv)[-.]/;
/**
 * Matches the binaries of interpreters. A stack is cut off at the first frame in one of them. Python's `_sqlite3`
 * module is included, because it only forwards calls to SQLite, and its frames would make one call site in SQLite look
 * like several.
 */
const interpreterFile = /^(lib(jvm|java|nio|ruby|perl)[-.]|beam\.|perl|php|_sqlite3\.cpython-)/;
const pythonFile = /^(lib)?python\d/;
export const extensionFile: RegExp = /\.cpython-/;
/**
 * Matches symbols that occur only in interpreters. Every frame of a binary with such a symbol is an interpreter frame.
 */
const interpreterSymbol = /^(_?PyEval_|_ZN2v8|_ZN4node2fs|uv__fs_work)/;
/** Matches the functions of a statically linked libc, and of the standard libraries of C++, Rust and Go. */
const runtimeFunction =
  /^(__|_IO_|new_do_write$|_start$|start_thread$|clone3?$|(std|core|alloc|tokio)::|golang\.org\/x\/sys\/|(archive|bufio|bytes|compress|encoding|fmt|internal|io|log|net|os|path|reflect|runtime|strings|sync|syscall|time)[./])/;

/**
 * Parses a stack, and returns the frames before the first frame of an interpreter. An interpreter's frames cannot
 * identify a call site, because they change as the interpreter optimizes the program.
 */
export function parseFrames(text: string): readonly Frame[] {
  const all = text.split('\n').flatMap((line) => {
    const [binary = '', offset, file = '', symbol = ''] = line.split('\t');
    return offset === undefined ? [] : [{ binary, offset, file, symbol }];
  });
  const interpreters = new Set(all.filter(({ symbol }) => interpreterSymbol.test(symbol)).map(({ file }) => file));
  return takeUntil(all, (file) => interpreters.has(file) || interpreterFile.test(file));
}

/**
 * Formats a stack for display, with one `function (file+0xoffset)` per frame. Frames of the standard libraries are left
 * out.
 */
export const listFrames = (text: string): readonly string[] =>
  parseFrames(text)
    .filter(({ file, symbol }) => !runtimeFile.test(file) && !runtimeFunction.test(demangle(symbol)))
    .map(({ file, offset, symbol }) => `${demangle(symbol) || '?'} (${file}+0x${offset})`);

export function readStack(text: string, aliases?: SiteAliases): CallStack {
  const native = parseFrames(text);
  const hasExtension = native.some(({ file }) => extensionFile.test(file));
  // If the stack passes through a Python extension, recognize the interpreter by its file name. An extension can have
  // so many frames that the captured stack ends before any frame matches `interpreterSymbol`.
  const frames = hasExtension ? takeUntil(native, (file) => pythonFile.test(file)) : native;
  const names = frames
    .filter(({ file }) => !runtimeFile.test(file))
    .map(({ symbol }) => demangle(symbol))
    .filter((name) => name !== '' && !runtimeFunction.test(name));
  const alias = aliases?.hashStack(text);
  return {
    ...hashFrames(frames),
    functions: [...new Set(names.map(shorten))].slice(0, maxFunctions),
    ...(alias && { alias }),
  };
}

function takeUntil(frames: readonly Frame[], isEnd: (file: string) => boolean): readonly Frame[] {
  const end = frames.findIndex(({ file }) => isEnd(file));
  return end < 0 ? frames : frames.slice(0, end);
}

export const hashFrames = (frames: readonly Frame[]): Pick<CallStack, 'stack' | 'code'> => ({
  stack: hash(frames.map(({ offset }) => offset)),
  code: hash([...new Set(frames.map(({ binary }) => binary))].toSorted()),
});

const hash = (parts: readonly string[]): string => createHash('sha256').update(parts.join()).digest('hex').slice(0, 8);

/** Reduces a C++ or Rust symbol to its qualified name, which ends at the first generic arguments. */
function demangle(symbol: string): string {
  if (/^_Z+N?[KRO]*S[a-z]/.test(symbol)) return 'std::';
  const prefix = /^_Z+(N[KRO]*)?|^_R.*?C(s\w*?_)?(?=\d)/.exec(symbol);
  if (prefix === null) return symbol;
  const isRustV0 = symbol.startsWith('_R');
  // In Rust's v0 mangling, tags and back references (`B..._`) stand between a method's module and its type. Skip them.
  const component = isRustV0 ? /^(?:I?N[a-z]|B[\da-zA-Z]*_|s[\da-zA-Z]*_)*([1-9]\d*)_?/ : /^L?(\d+)/;
  const parts: string[] = [];
  let rest = symbol.slice(prefix[0].length);
  for (let match = component.exec(rest); match !== null; match = component.exec(rest)) {
    const end = match[0].length + Number(match[1]);
    parts.push(rest.slice(match[0].length, end));
    rest = isRustV0 || prefix[1] !== undefined ? rest.slice(end) : '';
  }
  // Drop the hash that ends a name in Rust's legacy mangling, and reduce its escaped `<Type as Trait>` to `Type`.
  return parts
    .filter((part) => !/^(h[\da-f]{16}$|_GLOBAL__N|_\$u7b\$)/.test(part))
    .map((part) => part.replaceAll(/^_\$LT\$(\$\w+\$)*|\$.*/g, '').replaceAll('..', '::'))
    .join('::');
}

/** Removes the suffixes that compilers add, and Go's import path. A Go method also loses its package. */
const shorten = (name: string): string =>
  name
    .replaceAll(/\[.*\]|\.(cold|constprop|isra|llvm|lto_priv|part|abi0|func\d+|gowrap\d+|deferwrap\d+)\b.*|-fm$/g, '')
    .replaceAll(/^.*\/|[(*)]/g, '')
    .replace(/^.*\.(?=.*\.)/, '');
