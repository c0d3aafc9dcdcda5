/**
 * Turns a history of the workload `commands` or `races` into a sequential script, which fixes only the order of the
 * commands, dumps and faults. The history may come from a simulation or from real nodes.
 */
import { type HistoryEvent, type Operation, operationsIn } from 'knossos-ts';
import { noKey } from '../../core/ids.ts';
import type { Json } from '../../core/json.ts';
import { type DumpRequest, readDump, runCommand } from '../../core/store-commands.ts';
import { instant, milliseconds } from '../../core/time.ts';
import { type MarkEvent, marksOf } from '../history/marks.ts';
import { type RunPlan, simulationSeed } from '../plan/plan.ts';
import type { Action, Script } from '../plan/script.ts';
import { toInjection } from './recorder.ts';

/** The shortest gap between two steps that the script keeps as a pause. A shorter gap is only the overhead of harness. */
const minPause = milliseconds(5);

interface Step {
  readonly action: Action;
  /** The index of the event that determines the step's place in the sequence. */
  readonly index: number;
  readonly startedAt: number;
  readonly endedAt: number;
}

const at = instant(0);

/**
 * Turns a command or a dump into a step of the script. An answered call is placed at the time of its reply, so it comes
 * after a fault that started while the call was open.
 */
function fromOperation({ f, type, input, called, returned, invokedAt, completedAt }: Operation): Step {
  const {
    event: _event,
    lead: _lead,
    repeats: _repeats,
    givesUpAfter: _givesUpAfter,
    known: _known,
    ...request
  } = (f === readDump ? input : {}) as unknown as DumpRequest;
  const value = f === readDump ? request : (input as Json);
  const end = type === 'ok' ? { index: returned, endedAt: completedAt } : { index: called, endedAt: invokedAt };
  return { action: { at, type: 'call', client: 0, f, key: noKey, value }, startedAt: invokedAt, ...end };
}

function listFaultSteps(marks: readonly MarkEvent[], nodes: RunPlan['nodes']): readonly Step[] {
  const answers = new Map(
    marks.flatMap((one) => ('held' in one.mark ? [[`${one.mark.mark} ${one.mark.id}`, one]] : [])),
  );
  return marks.flatMap(({ mark, index, at: startedAt }): Step[] => {
    if (mark.mark !== 'begin' && mark.mark !== 'end') return [];
    const answer = answers.get(`${mark.mark === 'begin' ? 'begun' : 'ended'} ${mark.id}`);
    const times = { startedAt, endedAt: answer?.at ?? startedAt };
    if (mark.mark === 'end') return [{ action: { at, type: 'heal', id: mark.id }, index, ...times }];
    // Place a fault where it was confirmed, but a disk fault where it was requested. Its confirmation comes only after
    // the command whose write it hits.
    const place = mark.fault.kind === 'disk' ? index : (answer?.index ?? index);
    return [{ action: { at, ...toInjection(mark, nodes) }, index: place, ...times }];
  });
}

/**
 * Returns a script of the commands, dumps and faults that started before `until`. It omits the commands that reached no
 * node.
 */
export function readSequence(history: readonly HistoryEvent[], plan: RunPlan, until: number): Script {
  const operations = operationsIn(history).filter(
    ({ f, type }) => f === readDump || (f === runCommand && type !== 'fail'),
  );
  const steps = [...operations.map(fromOperation), ...listFaultSteps(marksOf(history), plan.nodes)]
    .filter(({ startedAt }) => startedAt < until)
    .toSorted((one, other) => one.index - other.index);
  let time = 0;
  let idleSince = Infinity;
  const actions = steps.map(({ action, startedAt, endedAt }, index): Action => {
    if (startedAt - idleSince >= minPause) time += Math.round(startedAt - idleSince);
    idleSince = index === 0 ? endedAt : Math.max(idleSince, endedAt);
    return { ...action, at: instant(time) };
  });
  return {
    seed: simulationSeed(plan),
    quickChecks: true,
    isSequential: true,
    actions,
    end: { at: instant(time) },
    ending: { kind: 'stop' },
    disturbances: [],
    draws: {},
  };
}
