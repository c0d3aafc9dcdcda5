/**
 * Finds out why a container exited. The exit code does not show who ended it: a program that is asked to stop may exit
 * with any code, often 0, and only the engine knows about the request.
 */
import type { Readable } from 'node:stream';
import { exitCodes } from '../../runtimes/real/exit-codes.ts';
import { exitBySignal, interruption, type Exit } from '../real/exit.ts';
import { withTimeout, poll } from '../real/timeouts.ts';
import type Docker from 'dockerode';

export interface EndedContainer {
  readonly docker: Docker;
  readonly container: Docker.Container;
  /** Whether the network holder of the container still exists. Never rejects. */
  isStanding(): Promise<boolean>;
  /** Whether it runs our own program, whose exit codes have a known meaning. */
  readonly isOurs: boolean;
  /** Memory limit in bytes. Null: no limit. */
  readonly memory: number | null;
}

/** Milliseconds after the exit in which an engine may still learn the reason, for example that memory ran out. */
const newsWithin = 1_000;
/** Additional timeout for the engine's answer, in milliseconds. */
const answerWithin = 2_000;

/** `code`: the exit code that the engine reports. */
export async function exitOf(code: number, ended: EndedContainer): Promise<Exit> {
  const exited: Exit = { code, how: `exited with code ${code}` };
  // An exception in a step is always the system's own failure.
  if (ended.isOurs && code === exitCodes.crashed) return exited;
  const signal = signalIn(code);
  const state = await stateOf(ended.container);
  if (state !== null) {
    const [lackedMemory, sent] = await Promise.all([
      poll(newsWithin, () => lacksMemory(ended.container)),
      withTimeout(newsWithin + answerWithin, signalSentTo(ended, state)),
    ]);
    if (lackedMemory === true) return killedForMemory(code, ended.memory);
    if (sent !== null && (signal === null || signal === sent))
      return { code, how: `${exited.how} after somebody had sent it ${sent} through the engine`, ...interruption };
  }
  if (state === null || !(await ended.isStanding()))
    return {
      code,
      how: `${exited.how} when its container, its network holder or the engine was gone`,
      isEnvironmentFailure: true,
    };
  // A server that exits normally was asked to stop, if not through the engine then by a signal to its process, or by
  // Podman, which does not report that it stops a container.
  if (code === 0 && !ended.isOurs)
    return { code, how: `${exited.how}, as a program does that is asked to stop`, isEnvironmentFailure: true };
  return signal === null ? exited : exitBySignal(signal, code);
}

/** Whether a container and its network holder still exist. Never rejects. */
export const isLeft = async ({
  container,
  isStanding,
}: Pick<EndedContainer, 'container' | 'isStanding'>): Promise<boolean> =>
  (await stateOf(container)) !== null && (await isStanding());

type State = Docker.ContainerInspectInfo['State'];

/** Null if the container or the engine is gone. */
const stateOf = (container: Docker.Container): Promise<State | null> =>
  container.inspect().then(
    ({ State: state }) => state,
    () => null,
  );

const lacksMemory = async (container: Docker.Container): Promise<true | null> =>
  (await stateOf(container))?.OOMKilled === true ? true : null;

/** Exceeding a configured limit is the system's fault. Running out of the machine's memory is not. */
function killedForMemory(code: number, limit: number | null): Exit {
  if (limit === null)
    return { code, how: 'was killed because the memory of its machine was used up', isEnvironmentFailure: true };
  const how = `was killed because it used more memory than --node-memory allows (${limit / 2 ** 20} MiB)`;
  return { code, how, isExplained: true };
}

/** The last signal that was sent through the engine in this life of the container, or null. */
async function signalSentTo(
  { docker, container }: EndedContainer,
  { StartedAt, FinishedAt }: State,
): Promise<string | null> {
  try {
    // Uses the engine's clock, which may differ from ours. The engine records a signal after it was sent.
    const [since, until] = [Date.parse(StartedAt) / 1_000, (Date.parse(FinishedAt) + newsWithin) / 1_000];
    const filters = { container: [container.id], event: ['kill'] };
    const events = (await docker.getEvents({ since, until, filters })) as unknown as Readable;
    const late = setTimeout(() => events.destroy(), newsWithin + answerWithin);
    let text = '';
    for await (const chunk of events.setEncoding('utf8')) text += chunk as string;
    clearTimeout(late);
    const last = text.trim().split('\n').at(-1) ?? '';
    return last === '' ? null : signalNamed((JSON.parse(last) as KillEvent).Actor.Attributes.signal ?? '');
  } catch {
    // The exit code has to be enough.
    return null;
  }
}

interface KillEvent {
  readonly Actor: { readonly Attributes: { readonly signal?: string } };
}

/**
 * In the order of their Linux numbers, because containers run Linux. This machine may number them differently. See
 * signal(7).
 */
const signals: readonly string[] =
  'HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS'.split(
    ' ',
  );

/** Accepts a number or a name, because engines report either. */
const signalNamed = (text: string): string => {
  const name = signals[Number(text) - 1] ?? text.replace(/^SIG/i, '').toUpperCase();
  return name === '' ? 'a signal' : `SIG${name}`;
};

/** Exit codes above 128 contain the signal that ended the program, or the child of a shell. */
const signalIn = (code: number): string | null =>
  code > 128 && code - 129 < signals.length ? signalNamed(String(code - 128)) : null;
