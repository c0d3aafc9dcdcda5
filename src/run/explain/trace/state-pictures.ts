/** Asks a system for a picture of its state at each step of a story. */
import { type Operation, effectsOf } from 'knossos-ts';
import * as v from 'valibot';
import { type Picture, shapeColors } from '../../../core/pictures/picture.ts';
import type { NodeView, StateView } from '../../../protocol/state-view.ts';
import type { AnyProtocolSystem } from '../../../protocol/system.ts';
import type { Body } from '../../../protocol/wire.ts';
import type { RoleChange } from '../../../report/incident.ts';
import type { MessageTrace, StatePicture, TracedMessage } from '../../../report/message-trace.ts';
import type { RecordedStates } from './step-recorder.ts';

const number = v.pipe(v.number(), v.finite());
const point = v.tuple([number, number]);
const color = v.exactOptional(v.picklist(shapeColors));
const isDashed = v.exactOptional(v.boolean());
const maxShapes = 2_000;
const shape = v.variant('kind', [
  v.object({
    kind: v.literal('box'),
    at: point,
    size: point,
    lines: v.exactOptional(v.array(v.string())),
    isDashed,
    color,
  }),
  v.object({ kind: v.literal('dot'), at: point, color }),
  v.object({
    kind: v.literal('text'),
    at: point,
    text: v.string(),
    align: v.exactOptional(v.picklist(['start', 'end'])),
    color,
  }),
  v.object({
    kind: v.picklist(['line', 'arrow']),
    from: point,
    to: point,
    via: v.exactOptional(v.tuple([point, point])),
    isDashed,
    color,
  }),
]);

export const pictureSchema: v.GenericSchema<unknown, Picture> = v.object({
  caption: v.string(),
  height: number,
  shapes: v.pipe(v.array(shape), v.maxLength(maxShapes)),
});

/** A step that comes from a log line has its time rounded to microseconds. */
const rounding = 1_000;

/** Throws if the system's `captureState` or `drawState` fails, or if a picture is malformed. */
export function drawStates(
  system: Pick<AnyProtocolSystem, 'drawState'>,
  { byNode, failure }: RecordedStates,
  { story, messages }: Pick<MessageTrace, 'story' | 'messages'>,
  operations: readonly Operation[],
  roles: readonly RoleChange[],
): readonly StatePicture[] {
  if (failure !== undefined) throw failure.error;
  if (system.drawState === undefined || byNode.size === 0) return [];
  const ids = new Set(story.flatMap((step) => step.operations));
  const inStory = operations.filter(({ id }) => ids.has(id));
  const parsed = messages.flatMap(parseMessage);
  const recorded = Array.from(byNode, ([node, all]) => ({
    node,
    all,
    changes: all.flatMap(({ at, json }, index) =>
      json === all[index - 1]?.json ? [] : { at, state: JSON.parse(json) as unknown },
    ),
  }));
  return story.flatMap((step) => {
    const isPast = ({ at }: { readonly at: number }): boolean => at < step.at + rounding;
    const nodes = recorded.map(({ node, all, changes }): NodeView<unknown> => {
      const history = changes.filter(isPast);
      const isDown = roles.findLast((change) => change.node === node && isPast(change))?.role === '';
      return {
        node,
        state: history.at(-1)?.state,
        isDown,
        clockOffset: all.findLast(isPast)?.clockOffset ?? 0,
        history,
      };
    });
    if (nodes.some(({ history }) => history.length === 0)) return [];
    const started = inStory.filter(({ invokedAt }) => invokedAt <= step.at);
    const own = started.findLast(({ id }) => step.operations.includes(id)) ?? started.at(-1);
    const operation = own === undefined ? null : { key: keysOf(own)[0], node: own.node, invokedAt: own.invokedAt };
    const picture = system.drawState?.({ at: step.at, nodes, operation, messages: parsed.filter(isPast) }) ?? null;
    return picture === null ? [] : { at: step.at, picture: checkPicture(picture) };
  });
}

function checkPicture(picture: Picture): Picture {
  const result = v.safeParse(pictureSchema, picture);
  if (result.success) return result.output;
  const [issue] = result.issues;
  throw new Error(`drawState returned an invalid ${v.getDotPath(issue) ?? 'picture'}. ${issue.message}`);
}

export const keysOf = (operation: Operation): readonly string[] =>
  [operation, ...effectsOf(operation).attempts].map(({ key }) => key).filter((key) => typeof key === 'string');

function parseMessage({
  from,
  to,
  sentAt,
  receivedAt,
  body,
}: TracedMessage): readonly (StateView<unknown>['messages'][number] & { readonly at: number })[] {
  // A truncated body ends with an ellipsis.
  return receivedAt === null || !body.endsWith('}')
    ? []
    : [{ from, to, sentAt, at: receivedAt, body: JSON.parse(body) as Body }];
}
