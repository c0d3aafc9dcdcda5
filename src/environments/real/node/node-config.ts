/**
 * The configuration that an environment passes to a node process, as JSON in the process's only argument. If the
 * argument is `-`, the JSON is read from the first line of standard input instead. Containers need this, because their
 * arguments cannot change between restarts.
 */
import * as v from 'valibot';
import type { NodeId } from '../../../core/ids.ts';
import type { SystemOptions } from '../../../protocol/protocol.ts';
import { parseAddress } from '../../os/address.ts';

export interface NodeConfig {
  readonly system: string;
  readonly options: SystemOptions;
  /** When the node syncs its log to disk. `every-second` implements the planted bug `no-fsync`. */
  readonly sync: 'always' | 'every-second';
  readonly self: NodeId;
  /** All nodes, including spares. The initial configuration consists only of the nodes in `members`. */
  readonly nodes: readonly NodeId[];
  readonly members: readonly NodeId[];
  /** The incarnation number, counting from 1. */
  readonly life: number;
  readonly seed: number;
  /** The start of the run in milliseconds since 1970. */
  readonly epoch: number;
  readonly listen: { readonly peers: string; readonly clients: string };
  /** The addresses of the other nodes. */
  readonly peers: { readonly [node: string]: string };
  /** The folder that holds the node's durable log. */
  readonly directory: string;
  /**
   * A file that starts with the wall clock's offset in seconds, as in `+0.25s`. Set only if faults can change the wall
   * clock.
   */
  readonly clockFile?: string | undefined;
  /** At the level `frames`, the node logs every frame that it receives or sends, in addition to events. */
  readonly logLevel: 'events' | 'frames';
  /** Whether the node exits when its standard input is closed, which happens when the harness exits. */
  readonly exitWithStdin: boolean;
}

const number = v.pipe(v.number(), v.finite());
const integer = v.pipe(v.number(), v.safeInteger());
const nodeName = v.pipe(v.string(), v.regex(/^[\w-]+$/, 'is not a valid node name'));
const node = v.pipe(
  nodeName,
  v.transform((name) => name as NodeId),
);
const address = v.pipe(
  v.string(),
  v.rawCheck(({ dataset, addIssue }) => {
    if (!dataset.typed) return;
    try {
      parseAddress(dataset.value);
    } catch (error) {
      addIssue({ message: (error as Error).message });
    }
  }),
);

/** Builds a schema for an object with exactly these fields. Every other field is reported as an error. */
const exactly = <Entries extends v.ObjectEntries>(entries: Entries) =>
  v.objectWithRest(entries, v.never('is not a known field'));

/**
 * Builds a schema for an object whose keys are names. Arrays are rejected explicitly, because `v.record` accepts them.
 */
const byName = <Name extends v.GenericSchema<string>, Value extends v.GenericSchema>(name: Name, value: Value) =>
  v.pipe(
    v.unknown(),
    v.check((given) => !Array.isArray(given), 'must be an object, not a list'),
    v.record(name, value),
  );

/** One schema for each field of `Fields`, even an optional one. The compiler then rejects a field without a schema. */
type SchemasFor<Fields> = { readonly [name in keyof Fields]-?: v.GenericSchema<unknown, Fields[name]> };

const schema = v.pipe(
  exactly({
    system: v.string(),
    options: exactly({
      bug: v.nullable(v.string()),
      values: byName(v.string(), v.union([v.string(), number, v.boolean()])),
      byzantine: v.exactOptional(v.array(node)),
      claim: v.exactOptional(v.string()),
      valueBytes: v.exactOptional(integer),
      largeValueBytes: v.exactOptional(integer),
    } satisfies SchemasFor<SystemOptions>),
    sync: v.picklist(['always', 'every-second']),
    self: node,
    nodes: v.pipe(v.array(node), v.minLength(1)),
    members: v.pipe(v.array(node), v.minLength(1)),
    life: v.pipe(integer, v.minValue(1)),
    seed: integer,
    epoch: number,
    listen: exactly({ peers: address, clients: address }),
    peers: byName(nodeName, address),
    directory: v.pipe(v.string(), v.minLength(1)),
    clockFile: v.optional(v.string()),
    logLevel: v.picklist(['events', 'frames']),
    exitWithStdin: v.boolean(),
  } satisfies SchemasFor<NodeConfig>),
  v.rawCheck(({ dataset, addIssue }) => {
    if (!dataset.typed) return;
    const { self, nodes, members, peers } = dataset.value;
    const report = (message: string): void => addIssue({ message });
    if (!nodes.includes(self)) report(`self ${self} is not among the nodes`);
    for (const member of members) if (!nodes.includes(member)) report(`member ${member} is not among the nodes`);
    for (const other of nodes) if (other !== self && !(other in peers)) report(`peer ${other} has no address`);
  }),
);

/** Throws one error that lists all problems, one per line. */
export function parseNodeConfig(text: string): NodeConfig {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    throw new Error(`The configuration of the node is not JSON: ${(error as Error).message}`, { cause: error });
  }
  const parsed = v.safeParse(schema, json);
  if (!parsed.success) throw new Error(`The configuration of the node is invalid:\n${v.summarize(parsed.issues)}`);
  return parsed.output;
}
