/** Watches running services until their nodes are known. */
import { setTimeout as sleep } from 'node:timers/promises';
import { UsageError } from '../../core/errors.ts';
import type { WaitStatus } from '../../core/waits.ts';
import { formatEntry } from '../../protocol/member-entries.ts';
import type { Discovery } from '../environment.ts';
import type { CrashLoops } from '../stores/crash-loops.ts';
import { type ObservedMember, type Survey, decide, describe } from './decide.ts';
import type { Prober } from './prober.ts';

export interface WatchOptions extends Pick<Survey, 'isListed' | 'startWithin' | 'mayLackJob'> {
  readonly loops: CrashLoops;
  /** Receives the reason why the nodes are not known yet. */
  onStatus(status: WaitStatus): void;
  /** Called if the exit of this service ends the discovery. It may throw a better error. */
  onExit?(service: string): void;
}

const pollIntervalMs = 300;

/**
 * Polls the services until it is clear which of them are nodes.
 * @throws UsageError if the nodes cannot be determined.
 */
export async function watchProject(prober: Prober, options: WatchOptions, signal: AbortSignal): Promise<Discovery> {
  const { loops } = options;
  const startedAt = performance.now();
  const elapsed = (): number => (performance.now() - startedAt) / 1000;
  /**
   * The states in which each service has been seen. Only a new state counts as a change and restarts the timeouts, so a
   * service that keeps restarting cannot prolong the wait.
   */
  const states = new Set<string>();
  let changedAt = 0;
  await sleep(pollIntervalMs, null, { signal });
  for (;;) {
    const services = await prober.observe();
    const { size } = states;
    for (const { name, state, port, listening } of services)
      states.add([name, state, port === undefined, listening.length === 0].join());
    if (states.size > size) changedAt = elapsed();
    const decision = decide({
      ...options,
      services: services.map((one) => ({
        ...one,
        isLooping: loops.isLooping(one.name),
        exit: loops.describeExit(one.name),
        state: loops.isOverdue(one.name) ? 'failed' : one.state,
      })),
      groups: prober.groups,
      changedAt,
      quietFor: elapsed() - changedAt,
    });
    if (decision.kind === 'found') return { services: decision.entries.map(formatEntry), reasons: decision.reasons };
    if (decision.kind === 'error') {
      if (decision.failed !== undefined && loops.isLooping(decision.failed)) throw explainLoops(loops, services);
      if (decision.failed !== undefined) options.onExit?.(decision.failed);
      throw new UsageError(decision.message);
    }
    options.onStatus({ text: `the nodes to be found: ${decision.reason}`, details: decision.details });
    if (decision.needsMarkers) await prober.advanceMarkers();
    await sleep(Math.min(1000, pollIntervalMs + 20 * elapsed()), null, { signal });
  }
}

/**
 * Returns the error for a crash loop that ends discovery. If the client works on no service, the error also lists the
 * other listening services, because the looping service may be unrelated to the test. The list omits the dependencies
 * of the looping service. These are typically an application's databases, on which the client is expected to fail.
 */
function explainLoops(loops: CrashLoops, services: readonly ObservedMember[]): Error {
  const looping = services.filter(({ name }) => loops.isLooping(name));
  const servers = services.filter((one) => one.listening.length > 0 && !looping.includes(one));
  if (servers.length === 0 || services.some(({ port }) => port !== undefined)) return loops.toError();
  const unrelated = servers.filter(({ name }) => !looping.some(({ dependsOn }) => dependsOn.includes(name)));
  return loops.toError([
    `The client works on no other service${unrelated.length === 0 ? '.' : ':'}`,
    ...unrelated.map((one) => `  ${describe(one)}.`),
    `If the store does not need ${looping.map(({ name }) => name).join(' and ')}, use skipServices, or list the nodes with --services.`,
  ]);
}
