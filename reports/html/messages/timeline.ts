/** Collects the events and periods of the message diagram: operations, faults, roles, log lines and the failure. */
import { type Operation, printable } from 'knossos-ts';
import {
  type FalseSuspicion,
  type Incident,
  type LogLine,
  type RoleChange,
  describePresumption,
  nameRole,
} from '../../../src/report/incident.ts';
import { formatSteps } from '../incidents/operation-lanes.ts';
import type { MessageTrace, StorySentence } from '../../../src/report/message-trace.ts';
import type { FaultReport, FindingReport } from '../../../src/report/run-report.ts';
import {
  clip,
  describeCrash,
  faultName,
  formatKey,
  formatOperation,
  formatValue,
  isTransaction,
} from '../../wording.ts';
import { formatRole, listRoleParts } from '../incidents/context.ts';
import { faultClass, functionClass } from '../marks.ts';
import { type Detail, type DiagramEvent, type DiagramItem, type Period, details, logTime } from './diagram.ts';

const maxTextLength = 400;
/** A story sentence may truncate a log line that it quotes, but keeps at least this many characters of the line. */
const minQuoteLength = 60;

const plain = (text: string): string => clip(printable(clip(text, maxTextLength)), 2 * maxTextLength);

/** Returns the name of a process's client in a trace. */
export const clientOf = ({ process }: Operation): string => `c${process}`;

/** Returns the indexes of the sentences that satisfy `refers`. */
export const findSentences = (
  { story }: MessageTrace,
  refers: (sentence: StorySentence) => boolean,
): readonly number[] => story.flatMap((sentence, index) => (refers(sentence) ? [index] : []));

function describePolledRole(change: RoleChange): string {
  if (change.role === 'up') return 'is up, and reports no role';
  return `${change.role === '' || change.role === 'paused' ? 'is' : 'reports that it is'} ${formatRole(change)}`;
}

export class Timeline {
  readonly events: DiagramEvent[] = [];
  readonly periods: Period[] = [];
  readonly #trace: MessageTrace;
  readonly #laneOf: (actor: string) => number;

  constructor(trace: MessageTrace, laneOf: (actor: string) => number) {
    this.#trace = trace;
    this.#laneOf = laneOf;
  }

  addOperation(operation: Operation, detail: Detail, isOffending: boolean): void {
    const { id, process, f, key, type, invokedAt, completedAt } = operation;
    const item: DiagramItem = {
      detail,
      sentences: findSentences(this.#trace, ({ operations }) => operations.includes(id)),
      color: isOffending ? 'bad' : type === 'fail' ? 't-fail' : functionClass(f),
    };
    const lane = this.#laneOf(clientOf(operation));
    const on = key === null ? '' : ` on key ${formatKey(key)}`;
    const describe = (one: Operation): string =>
      isTransaction(operation) ? `transaction #${id} ${formatSteps(one, 240)}` : `${formatOperation(one, 240)}${on}`;
    const call = describe({ ...operation, type: 'info', output: null });
    const label = isTransaction(operation)
      ? `transaction #${id}`
      : `${key === null ? '' : `${formatKey(key, 10)}: `}${formatOperation(operation, 16)}`;
    const start = this.#add({
      ...item,
      kind: 'invoke',
      at: invokedAt,
      lane,
      label,
      text: `Process ${process} invokes ${call}`,
    });
    const outcome = {
      ok: isOffending || isTransaction(operation) ? `Process ${process} completes ${describe(operation)}` : '',
      fail: `Process ${process}'s ${call} fails`,
      info: `Process ${process}'s ${call} is indeterminate`,
    }[type];
    const ending: DiagramItem = logTime(completedAt) === logTime(invokedAt) ? { ...item, position: 'last' } : item;
    const end = this.#add(
      isOffending
        ? { ...ending, kind: 'failure', at: completedAt, lane, label, text: `${outcome} (offending operation)` }
        : { ...ending, kind: 'return', at: completedAt, lane, label: '', text: outcome },
    );
    this.periods.push({
      ...item,
      kind: type === 'info' ? 'indeterminate' : 'operation',
      lanes: [lane],
      start,
      end,
      label,
    });
  }

  addFault(fault: FaultReport, nodes: readonly string[]): void {
    const { id, kind, begunAt, endedAt } = fault;
    if (!this.#overlaps(begunAt, endedAt ?? Infinity)) return;
    const sentences = findSentences(this.#trace, ({ faults }) => faults.includes(id));
    const item: DiagramItem = { detail: details.story, sentences, color: faultClass(kind) };
    const label = plain(faultName(fault));
    const event = (type: 'fault' | 'heal', at: number, text: string): number | null => {
      const own = sentences.filter((index) => this.#describes(index, at));
      return this.#add({ ...item, sentences: own, kind: type, at, lane: null, label: '', text });
    };
    const start = event('fault', begunAt, label);
    const end = endedAt === null ? null : event('heal', endedAt, `end of ${label}`);
    this.periods.push({ ...item, kind: 'fault', lanes: nodes.map(this.#laneOf), start, end, label });
  }

  /** Adds the role changes of one node, which must be sorted by time. */
  addRoles(changes: readonly RoleChange[]): void {
    const held = changes.filter(({ at }, index) => this.#overlaps(at, changes[index + 1]?.at ?? Infinity));
    const starts = held.map((change, index) => {
      const whole = formatRole(change);
      // Keep labels short, so that they hide fewer arrows. Only a leader's label shows both the role and the term.
      const [role = '', term = role] = listRoleParts(change);
      const label = change.leads ? whole : held[index - 1]?.role === change.role ? term : role;
      const text = `${plain(change.node)} ${this.#trace.isStore === true ? describePolledRole(change) : `is ${whole}`}`;
      // Place a server's `up` event before the log lines that the server writes at startup.
      const isStart = this.#trace.isStore === true && change.role === 'up' && held[index - 1]?.at !== change.at;
      const position = isStart ? ({ position: 'first' } as const) : {};
      return this.#addAt(change.node, {
        ...position,
        kind: 'role',
        at: change.at,
        label,
        text,
        color: change.leads ? 'leads' : '',
      });
    });
    for (const [index, change] of held.entries()) {
      this.periods.push({
        kind: change.role === '' ? 'down' : change.leads ? 'leads' : 'role',
        lanes: [this.#laneOf(change.node)],
        start: starts[index] ?? null,
        end: starts[index + 1] ?? null,
        label: formatRole(change),
        ...(change.leads && { role: clip(printable(nameRole(change)), 30) }),
        detail: details.story,
        sentences: [],
        color: '',
      });
    }
  }

  /** Adds a log line. It is part of the story if a sentence quotes it, or if `isWithStoryMessage`. */
  addLogLine({ at, node, text }: LogLine, isWithStoryMessage: boolean): void {
    const quoting = findSentences(
      this.#trace,
      (one) => one.actors.includes(node) && one.text.includes(text.slice(0, minQuoteLength)),
    );
    const sentences = quoting.filter((index) => this.#describes(index, at));
    const detail = isWithStoryMessage || sentences.length > 0 ? details.story : details.changes;
    const line = `${plain(node)}: ${plain(text)}`;
    this.#add({ kind: 'log', at, lane: this.#laneOf(node), label: '', text: line, detail, sentences, color: '' });
  }

  addFalseSuspicion(suspicion: FalseSuspicion): void {
    const { node, at } = suspicion;
    const text = plain(`${node} ${describePresumption(suspicion)}`);
    this.#addAt(node, { kind: 'role', position: 'first', at, label: 'false suspicion', text, color: 'bad' });
  }

  /**
   * Adds events for a failure that has no offending operation: crashes, the final values of diverged replicas, or a
   * stall.
   */
  addFailure({ evidence, nodes, window, onset = window.to }: Incident, findings: readonly FindingReport[]): void {
    const failure = { kind: 'failure', color: 'bad' } as const;
    if (evidence.kind === 'crash') {
      const found = findings.filter(
        ({ node, assertion }) => nodes.includes(node) && assertion?.id === evidence.assertion,
      );
      const crashes = found.length > 0 ? found : nodes.map((node) => ({ node, at: window.to, text: evidence.text }));
      for (const { node, at, text } of crashes) {
        this.#addAt(node, {
          ...failure,
          at,
          label: describeCrash(evidence),
          text: `${plain(node)}: ${plain(text.split('\n')[0] ?? '')}`,
        });
      }
    } else if (evidence.kind === 'replicas') {
      for (const { node, value, at } of evidence.held) {
        const text = `${plain(node)} holds ${formatValue(value)} for key ${formatKey(evidence.key)} at the end`;
        const look = nodes.includes(node) ? failure : ({ kind: 'role', color: '' } as const);
        this.#addAt(node, { ...look, at, label: `holds ${formatValue(value, 16)}`, text }, true);
      }
    } else if (evidence.kind === 'progress') {
      const isCutShort = this.#trace.window.to < window.to && onset <= this.#trace.window.to;
      const text = isCutShort ? 'start of the stall' : plain(evidence.text);
      this.#addAt(null, { ...failure, at: isCutShort ? onset : window.to, label: 'stalled', text }, true);
    }
  }

  #overlaps(from: number, to: number): boolean {
    return from <= this.#trace.window.to && to > this.#trace.window.from;
  }

  #describes(sentence: number, at: number): boolean {
    const during = this.#trace.story[sentence]?.during;
    return during !== undefined && logTime(during.from) <= logTime(at) && logTime(at) <= logTime(during.to);
  }

  /**
   * Adds an event that is visible at every level of detail. Links it to the story sentences that mention its node at
   * that time.
   */
  #addAt(
    node: string | null,
    event: Omit<DiagramEvent, 'lane' | 'detail' | 'sentences'>,
    isForced = false,
  ): number | null {
    const about = findSentences(this.#trace, ({ actors }) => node === null || actors.includes(node));
    const sentences = about.filter((index) => this.#describes(index, event.at));
    const whole = { ...event, lane: node === null ? null : this.#laneOf(node), detail: details.story, sentences };
    return isForced ? this.events.push(whole) - 1 : this.#add(whole);
  }

  /** Adds an event and returns its index, or null if the event is outside the trace. */
  #add(event: DiagramEvent): number | null {
    const { from, to } = this.#trace.window;
    return event.at < from || event.at > to ? null : this.events.push(event) - 1;
  }
}
