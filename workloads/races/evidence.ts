/** Collects what a report shows of a failed race: the steps of each session, and why no serial order gives its result. */
import type { RaceEvidence, RaceStep } from '../../src/core/command-evidence.ts';
import { formatCommand } from '../../src/core/command-syntax.ts';
import { hasOrders, indexRuns } from '../../src/core/races/explain.ts';
import { findError, findMismatch, findPrecedence, listInterleavings, listOrders } from '../../src/core/races/orders.ts';
import {
  type Race,
  type RaceData,
  type RaceRecord,
  type RaceRun,
  type Reply,
  type SerialRun,
  listOwners,
  type RaceSyntax,
} from '../../src/core/race.ts';
import { nameSession } from '../../src/core/races/race-syntax.ts';
import { formatObject, formatReply, formatValue, nameChange } from '../../src/core/races/result-text.ts';

/**
 * Splits the reply to a transaction into one text per statement. A statement without a result, such as `BEGIN`, gets an
 * empty text.
 */
const listStepReplies = ({ value }: { readonly value: string }): readonly string[] =>
  (JSON.parse(value) as readonly unknown[]).map((one) => (one === null ? '' : JSON.stringify(one)));

/** Returns a label for each command, such as `A`, or `A2` in a session with several. */
const labelCommands = ({ sessions }: Race): readonly string[] =>
  sessions.flatMap((commands, session) =>
    commands.map((_, index) => `${nameSession(session)}${commands.length > 1 ? index + 1 : ''}`),
  );

/** Returns the steps in the order in which they were sent. */
function listSteps(syntax: RaceSyntax, race: Race, { replies, spans }: RaceRun): readonly RaceStep[] {
  const owners = listOwners(race);
  const labels = labelCommands(race);
  const commands = race.sessions.flat();
  const steps = commands.flatMap((command, index) => {
    const reply = replies[index]!;
    const own = { session: owners[index]!, label: labels[index]! };
    const parts = syntax.steps?.(command);
    if (parts === undefined) {
      const copies =
        index === commands.length - 1 && race.copies !== undefined ? ` (${race.copies} copies at once)` : '';
      return {
        ...own,
        span: spans[index]!,
        text: formatCommand(syntax, command) + copies,
        reply: formatReply(reply),
      };
    }
    const values = 'value' in reply ? listStepReplies(reply) : [];
    return parts.map(({ text, position }, at) => {
      const refusal = !('value' in reply) && at === parts.length - 1 ? formatReply(reply) : '';
      return { ...own, span: [position, position] as const, text, reply: values[at] ?? refusal };
    });
  });
  return steps.toSorted((one, other) => one.span[0] - other.span[0]);
}

type Miss = Omit<RaceEvidence['orders'][number], 'order'>;

/**
 * Describes how a command's reply in the race differs from its reply in a serial order. For a transaction, it shows only
 * the first statement whose reply differs.
 */
function compareReplies(
  label: string,
  steps: readonly { readonly text: string }[] | undefined,
  serial: Reply,
  race: Reply,
): Miss {
  if (steps === undefined || !('value' in serial && 'value' in race))
    return { subject: `the reply to ${label}`, serial: formatReply(serial), race: formatReply(race) };
  const expected = listStepReplies(serial);
  const seen = listStepReplies(race);
  const at = seen.findIndex((text, index) => text !== expected[index]);
  return { subject: `the reply to “${steps[at]?.text}”`, serial: expected[at] ?? '', race: seen[at] ?? '' };
}

function listMisses(
  syntax: RaceSyntax,
  race: Race,
  { model, serialRuns }: RaceRecord,
  result: RaceRun,
  required: readonly number[],
): RaceEvidence['orders'] {
  const failed = findError(result);
  if (failed === undefined && (result.problem !== undefined || !hasOrders(race, model))) return [];
  const labels = labelCommands(race);
  const findRun = indexRuns(serialRuns);
  const compare = (serial: SerialRun): Miss => {
    const mismatch =
      failed === undefined
        ? findMismatch(serial, (command) => result.replies[command]!, result.data)!
        : { command: failed };
    if ('command' in mismatch) {
      const { command } = mismatch;
      const steps = syntax.steps?.(race.sessions.flat()[command]!);
      return compareReplies(
        labels[command]!,
        steps,
        serial.replies[serial.order.indexOf(command)]!,
        result.replies[command]!,
      );
    }
    return {
      subject: nameChange(mismatch),
      serial: formatValue(serial.data ?? {}, mismatch),
      race: formatValue(result.data ?? {}, mismatch),
    };
  };
  const orders =
    failed === undefined ? listOrders(result, findPrecedence(race, result, model), required) : listInterleavings(race);
  // The call may have ended before every order had run after an error.
  return orders
    .flatMap((order) => findRun({ order }) ?? [])
    .map((serial) => Object.assign({ order: serial.order.map((command) => labels[command]!) }, compare(serial)));
}

const listObjects = (data: RaceData): readonly string[] =>
  Object.entries(data).map(([object, facets]) => `${object}: ${formatObject(facets)}`);

/** Before a race during a fault, the data after the setup is recorded as a serial run without commands. */
function describeInitialData({ initial, serialRuns }: RaceRecord): Pick<RaceEvidence, 'initialData'> {
  const data = initial ?? indexRuns(serialRuns)({ order: [] })?.data ?? null;
  return data === null ? {} : { initialData: listObjects(data) };
}

/** `required` are the refused commands that the listed orders must contain. */
export const collectRaceEvidence = (
  syntax: RaceSyntax,
  race: Race,
  record: RaceRecord,
  result: RaceRun,
  rate: Pick<RaceEvidence, 'hits' | 'runs' | 'fault'>,
  required: readonly number[] = [],
): RaceEvidence => ({
  setup: race.setup.flatMap(
    (command) => syntax.steps?.(command).map(({ text }) => text) ?? formatCommand(syntax, command),
  ),
  sessions: race.sessions.map((_, session) => nameSession(session)),
  isScheduled: syntax.steps !== undefined,
  steps: listSteps(syntax, race, result),
  ...describeInitialData(record),
  data: result.data === undefined ? ['not read'] : listObjects(result.data),
  orders: listMisses(syntax, race, record, result, required),
  ...rate,
});
