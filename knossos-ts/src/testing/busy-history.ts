/**
 * Creates long legal histories of a simulated register under constant load. They are used to test properties that do
 * not show in small random histories. Random numbers come from a linear congruential generator, which is random enough
 * here and gives the same results on every platform.
 */
import type { Operation, Value } from '../history/operation.ts';

export interface Load {
  readonly operations: number;
  readonly clients: number;
  /** The fraction of writes and cas operations with an indeterminate outcome. */
  readonly info?: number;
  readonly key?: Value;
  /** Number of different values that are written. Default: each value is written once. */
  readonly values?: number;
  /** Whether a cas expects the value at its call, and does not report the current value if it fails. Default: false. */
  readonly hasAbsences?: boolean;
  readonly seed?: number;
}

export function busyHistory(load: Load): Operation[] {
  const { operations, clients, info = 0, key = 'k', values, hasAbsences = false, seed = 1 } = load;
  let draws = seed;
  const random = (): number => (draws = (draws * 1664525 + 1013904223) % 2 ** 32) / 2 ** 32;
  const idleAt = Array.from({ length: clients }, () => 0);
  const processes = Array.from({ length: clients }, (_, client) => client);
  const drafts = Array.from({ length: operations }, () => {
    const client = idleAt.indexOf(Math.min(...idleAt));
    const called = (idleAt[client] as number) + random() / 10;
    const returned = called + 0.2 + random();
    const draw = random();
    const f = draw < 0.5 ? 'read' : draw < 0.8 ? 'write' : 'cas';
    const unknown = f !== 'read' && random() < info;
    const process = processes[client] as number;
    idleAt[client] = returned;
    if (unknown) processes[client] = process + clients;
    const at = called + random() * (returned - called);
    return { process, f, called, returned, unknown, at, happens: !unknown || random() < 0.5, stray: random() < 0.2 };
  });
  let state: Value = null;
  const past: { readonly at: number; readonly state: Value }[] = [];
  const done = drafts
    .toSorted((one, other) => one.at - other.at)
    .map((draft, index) => {
      const { f, happens, stray } = draft;
      const number = values === undefined ? index : Math.floor(random() * values);
      const atCall = hasAbsences ? (past.findLast(({ at }) => at < draft.called)?.state ?? null) : undefined;
      const from: Value = atCall === undefined ? (stray ? -1 : state) : atCall;
      const swaps: boolean = from === state;
      const before: Value = state;
      if (happens && (f === 'write' || (f === 'cas' && swaps))) state = number;
      past.push({ at: draft.at, state });
      const result: Value = swaps || hasAbsences ? { swapped: swaps } : { swapped: false, current: before };
      const output = f === 'read' ? before : f === 'write' ? null : result;
      return { ...draft, input: f === 'read' ? null : f === 'write' ? number : [from, number], output };
    });
  return done
    .toSorted((one, other) => one.called - other.called)
    .map(({ process, f, input, output, called, returned, unknown }, id) => ({
      id,
      process,
      f,
      key,
      input,
      type: unknown ? 'info' : 'ok',
      output: unknown ? null : output,
      called,
      returned: unknown ? Infinity : returned,
      invokedAt: Math.round(called * 1e6),
      completedAt: Math.round(returned * 1e6),
    }));
}
