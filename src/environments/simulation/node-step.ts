/** What the simulation sees of a step of a node. */
import type { NodeId } from '../../core/ids.ts';
import type { Inspection } from '../../core/inspection.ts';
import type { Dialect, Input, Protocol } from '../../protocol/protocol.ts';

export interface NodeStep {
  readonly node: NodeId;
  readonly input: Input<Dialect>;
  /** The kind of the input, such as `append` or `timer election`. */
  readonly name: string;
  readonly before: Inspection;
  readonly after: Inspection;
}

export interface StepWatcher {
  started?(node: NodeId): void;
  /** Called after each step. */
  passed(step: NodeStep): void;
}

/** Wraps a protocol so that the watchers see its steps. */
export const watched = <D extends Dialect>(protocol: Protocol<D>, watchers: readonly StepWatcher[]): Protocol<D> => ({
  name: protocol.name,
  start: (now, context, records, effects) => {
    const node = context.self;
    const machine = protocol.start(now, context, records, effects);
    // Read after every step, as the host does if it logs the role: a node whose `inspect` throws crashes in the same
    // step with and without a log. Copied, because a machine may return the same object again.
    let state = { ...machine.inspect() };
    for (const watcher of watchers) watcher.started?.(node);
    return {
      step: (at, input, given) => {
        const before = state;
        machine.step(at, input, given);
        state = { ...machine.inspect() };
        const step = { node, input, name: nameOf(input), before, after: state };
        for (const watcher of watchers) watcher.passed(step);
      },
      inspect: () => machine.inspect(),
      peek: (key) => machine.peek(key),
    };
  },
});

function nameOf(input: Input<Dialect>): string {
  if (input.kind === 'message') return input.message.type;
  if (input.kind === 'request') return `request ${input.body.type}`;
  return input.kind === 'timer' ? `timer ${input.timer}` : `${input.scope} ${nameOf(input.input)}`;
}

const unscoped = (input: Input<Dialect>): Input<Dialect> => (input.kind === 'scoped' ? input.input : input);

/** Who took the input, and who sent it, if that is a node. */
export function nodesIn({ node, input }: NodeStep): readonly NodeId[] {
  const inner = unscoped(input);
  return inner.kind === 'message' ? [node, inner.from] : [node];
}

/** A bit for each field of a message, which is 0 if it is false, null or empty. So a refusal differs from a vote. */
export function formOf({ input }: NodeStep): number {
  const inner = unscoped(input);
  if (inner.kind !== 'message') return 0;
  let bits = 1;
  for (const value of Object.values(inner.message) as readonly unknown[]) {
    const isBlank = value === false || value === null || (Array.isArray(value) && value.length === 0);
    bits = (bits << 1) | (isBlank ? 0 : 1);
  }
  return bits;
}
