/**
 * Makes a janitor ignore termination signals, so that it outlives the harness and can clean up. Stopping a service,
 * canceling a job or closing a terminal signals all processes at once, including the janitor.
 */
export function ignoreTerminationSignals(): void {
  for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM'] as const) process.on(signal, () => {});
}
