/**
 * Builds the command that starts a node. Several programs run under one POSIX shell, which exits as soon as any of them
 * does. They share its process group or container, so faults affect all of them, and the environment kills the
 * remaining programs after the shell has exited.
 */
import { UsageError } from '../core/errors.ts';
import { formatMissingProgram, formatProgramExit } from '../core/logs/log-lines.ts';
import type { NodeCommand } from './definition.ts';

/** Quotes arguments for a POSIX shell. */
const shellQuote = (args: readonly unknown[]): string =>
  args.map((word) => `'${String(word).replaceAll("'", String.raw`'\''`)}'`).join(' ');

/**
 * The shell functions that supervise a node's programs. POSIX has no `wait -n`, so each program runs in a subshell,
 * which signals the main shell when the program exits. The main shell then terminates the other subshells, and ignores
 * their status 143 to find the program's exit status. If a signal killed the program, the shell re-raises it, because
 * the signal distinguishes a crash from a kill by another process. In a container, the shell is PID 1 and ignores the
 * re-raised signal, so only its exit status reports the signal. It also passes SIGTERM on to the other
 * processes of the container and waits for them, because an engine signals only PID 1.
 */
const supervise = `
require() {
  command -v "$1" >/dev/null || { echo "${formatMissingProgram('$1')}" >&2; exit 127; }
}
start() {
  (
    name=$1
    shift
    "$@"
    status=$?
    trap '' TERM
    echo "${formatProgramExit('$name', '$status')}" >&2
    kill -USR1 $$
    exit $status
  ) &
  subshells="$subshells $!"
}
finish() {
  trap '' USR1
  kill $subshells 2>/dev/null
  for subshell in $subshells; do
    wait $subshell 2>/dev/null
    status=$?
    [ $status = 143 ] || break
  done
  wait
  trap - USR1
  [ $status -gt 128 ] && [ $status -le 143 ] && kill -$((status - 128)) $$
  exit $status
}
subshells= exited=
trap exited=yes USR1
[ $$ != 1 ] || trap 'trap "" USR1 TERM; kill -TERM -1; while kill -0 -1 2>/dev/null; do sleep 0.1; done; exit' TERM
`;

/** Installs the `finish` trap only after all subshells have been recorded in `subshells`. */
const waitForExit = `trap finish USR1
[ -n "$exited" ] || wait
finish`;

const isProgram = (args: unknown): args is readonly string[] => Array.isArray(args) && args.length > 0;

/** @throws UsageError if `command` is neither an argument list nor an object of argument lists. */
export function nodeCommand(store: string, command: NodeCommand): readonly string[] {
  if (isProgram(command)) return command;
  const programs = typeof command === 'object' && command !== null ? Object.entries(command) : [];
  if (programs.length === 0 || !programs.every(([, args]) => isProgram(args)))
    throw new UsageError(
      `The command of the store ${store} must return a program and its arguments as a list, or an object of such lists; got ${JSON.stringify(command)}.`,
    );
  const script = [
    supervise,
    ...programs.map(([, args]) => `require ${shellQuote(args.slice(0, 1))}`),
    ...programs.map(([name, args]) => `start ${shellQuote([name, ...args])}`),
    waitForExit,
  ];
  return ['sh', '-c', script.join('\n')];
}
