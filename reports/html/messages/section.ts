/** The section with the message diagram and the story. The story and its messages are readable without the script. */
import type { HistoryEvent } from 'knossos-ts';
import { formatExactTime, formatTime } from '../../../src/core/time-format.ts';
import { formatCount, pluralize } from '../../../src/core/format.ts';
import { groupBy } from '../../../src/core/group-by.ts';
import type { MessageFate, MessageTrace } from '../../../src/report/message-trace.ts';
import type { RunReport } from '../../../src/report/run-report.ts';
import { type Content, type Markup, dataElement, html } from '../markup.ts';
import { statePictures } from '../picture.ts';
import { buildDiagram } from './build-diagram.ts';
import { type Diagram, type Period, details } from './diagram.ts';
import { fates } from './fates.ts';
import { describeFate, summarizeBody } from './message-text.ts';

const limits = { types: 40, listed: 200 } as const;

export function messagesSection(run: RunReport, history: readonly HistoryEvent[]): Content {
  const trace = run.messageTrace;
  if (trace === undefined) return null;
  const diagram = buildDiagram(run, trace, history);
  return html`<section id="messages" data-nav="Story" aria-labelledby="messages-title">
    <h2 id="messages-title">Story</h2>
    <div class="card messages" data-messages>
      <div class="story-pane">${story(trace)}${statePictures(trace)}</div>
      <div class="diagram" data-diagram hidden>
        ${toolbar(diagram)}
        <div
          class="viewport"
          data-viewport
          tabindex="0"
          role="group"
          aria-label="Message diagram. The arrow keys step through its rows."
        >
          <div class="lane-heads" data-heads></div>
          <div data-canvas></div>
        </div>
        <div
          class="inspector"
          data-content
          aria-live="polite"
          tabindex="0"
          role="group"
          aria-label="Content of the selected row"
        >
          <span>Select a step or a message to see its payload.</span>
        </div>
        ${legend(diagram)}
      </div>
      ${listing(diagram)} ${dataElement('data-diagram-content', diagram)}
    </div>
    <p class="sub">${describeTrace(trace)}</p>
  </section>`;
}

const storeNote =
  " Arrows between nodes are TCP segments or UDP datagrams. Arrows of clients are calls of the store's client and their results. Roles are polled, so they appear after they change.";

function describeTrace({ window, messages, leftOut, isStore }: MessageTrace): string {
  const omitted = leftOut === 0 ? '' : ` The report omits ${pluralize(leftOut, 'other message')} of this period.`;
  return `${pluralize(messages.length, 'message')} from ${formatTime(window.from)} to ${formatTime(window.to)}, in order and not to scale.${omitted}${isStore === true ? storeNote : ''}`;
}

const detailButtons = [
  [details.story, 'Story', 'Only the messages and operations of the story'],
  [details.changes, 'No repeats', 'Hide heartbeats, other repeated messages, and messages still in flight at the end'],
  [details.all, 'All', 'Every message'],
] as const;

function toolbar({ messages, events }: Diagram): Markup {
  const types = [...groupBy(messages, ({ type }) => type)]
    .map(([type, own]) => [type, own.length] as const)
    .toSorted(([, one], [, other]) => other - one)
    .slice(0, limits.types);
  return html`<div class="tools noprint">
    <div class="switch" role="group" aria-label="Messages to show">
      ${detailButtons.map(
        ([level, name, title]) =>
          html`<button type="button" data-detail="${level}" title="${title}">
            ${name} <small>${formatCount(messages.filter(({ detail }) => detail <= level).length)}</small>
          </button>`,
      )}
    </div>
    <button class="button" type="button" data-show-types aria-expanded="false">Types</button>
    ${events.some(({ kind }) => kind === 'log') && html`<button class="button" type="button" data-logs aria-pressed="true">Logs</button>`}
    <div class="zoom-buttons" role="group" aria-label="Zoom of the diagram">
      <button class="button" type="button" data-scale="-" aria-label="Zoom the diagram out">−</button>
      <button class="button" type="button" data-scale="+" aria-label="Zoom the diagram in">+</button>
      <button class="button" type="button" data-scale="f">Fit</button>
      <button class="button" type="button" data-scale="0">Reset</button>
    </div>
    <div class="types" data-types role="group" aria-label="Message types to show" hidden>
      ${types.map(
        ([type, count]) =>
          html`<button type="button" data-type="${type}" aria-pressed="true">
            ${type} <small>${formatCount(count)}</small>
          </button>`,
      )}
    </div>
  </div>`;
}

const arrowSample = (fate: MessageFate): Markup =>
  html`<li>
    <svg viewBox="-26 -7 32 14" aria-hidden="true">
      <g class="message fate-${fate}">
        <path class="shaft" d="M-26 0H0" />
        <path class="tip" d="${fates[fate].tip}" />
      </g>
    </svg>
    ${fates[fate].name}
  </li>`;

const boxSample = (name: string, look: string, height: number): Markup =>
  html`<li>
    <svg viewBox="0 0 10 14" aria-hidden="true">
      <rect class="${look}" x="1" y="${7 - height / 2}" width="7" height="${height}" />
    </svg>
    ${name}
  </li>`;

function legend({ messages, periods, events }: Diagram): Markup {
  const occurring = (Object.keys(fates) as MessageFate[]).filter((fate) => messages.some((one) => one.fate === fate));
  const has = (kind: Period['kind']): boolean => periods.some((period) => period.kind === kind);
  const leader = periods.find(({ kind }) => kind === 'leads')?.role;
  return html`<ul class="key" aria-label="Legend">
    ${occurring.map(arrowSample)} ${has('operation') && boxSample('operation', 'period t-read', 14)}
    ${leader !== undefined && boxSample(leader, 'period is-leads', 14)}
    ${has('fault') && boxSample('node under a fault', 'outage target k-partition chosen', 14)}
    ${events.some(({ kind }) => kind === 'log') && boxSample('log line', 'log-mark', 7)}
  </ul>`;
}

const story = (trace: MessageTrace): Content =>
  trace.story.length > 0 &&
  html`<ol class="story" aria-label="The story of the run">
    ${trace.story.map(
      ({ text, isDecisive }, index) =>
        html`<li ${isDecisive === true && html`class="key-step"`}>
          <a href="#messages" data-sentence="${index}" draggable="false">
            <span class="number">${index + 1}</span
            ><span>${isDecisive === true && html`<b>Key step</b> `}${text}</span></a
          >
        </li>`,
    )}
  </ol>`;

function listing({ messages }: Diagram): Content {
  const all = messages.filter(({ detail }) => detail === details.story);
  if (all.length === 0) return null;
  const left = all.length - limits.listed;
  return html`<details class="listing">
    <summary>The story's ${pluralize(all.length, 'message')} as text</summary>
    <ol>
      ${left > 0 && html`<li>${pluralize(left, 'earlier message')} in messages.json</li>`}
      ${all.slice(-limits.listed).map(
        (message) =>
          html`<li>
            <span>${message.sentences.map((index) => html`<span class="number">${index + 1}</span>`)}</span>
            <span>${formatExactTime(message.sentAt)} ${message.from} → ${message.to}</span>
            <span
              ><b>${message.type}</b> ${summarizeBody(message.body)}
              <i class="fate-${message.fate}">${describeFate(message)}</i></span
            >
          </li>`,
      )}
    </ol>
  </details>`;
}
