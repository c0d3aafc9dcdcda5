/** The message diagram, the story next to it, and the note on a shrunk run. */
import { font } from '../client/messages/layout.ts';

const css = String.raw;

const frame = css`
  .shrinkage {
    margin-top: 16px;
    font-size: 13px;
    color: var(--ink-2);
  }
  .shrinkage ul {
    padding-left: 32px;
    list-style: disc;
  }
  .shrinkage b {
    color: var(--ink);
  }
  .shrinkage a {
    text-decoration-color: currentColor;
  }
  .messages {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    margin-block: 16px 8px;
    overflow: clip;
  }
  .messages .diagram {
    display: flex;
    flex-direction: column;
    height: clamp(520px, 100vh - 130px, 900px);
    min-width: 0;
  }
  .messages .tools {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 8px;
    padding: 10px 12px;
    border-bottom: 1px solid var(--line);
  }
  .messages .tools small {
    font-size: 11.5px;
    font-weight: 400;
    color: var(--ink-3);
  }
  .messages .zoom-buttons {
    display: flex;
    gap: 4px;
    margin-left: auto;
  }
  .messages [data-logs][aria-pressed='true'],
  .messages [aria-expanded='true'] {
    background: var(--sunk);
  }
  .messages .types {
    display: flex;
    flex-wrap: wrap;
    flex-basis: 100%;
    gap: 4px;
  }
  .messages .types button {
    padding: 2px 9px;
    border: 1px solid var(--line);
    border-radius: 99px;
    background: var(--sunk);
    font: 11.5px/1.6 var(--mono);
    cursor: pointer;
  }
  .messages :is(.types button, [data-logs])[aria-pressed='false'] {
    border-style: dashed;
    background: none;
    color: var(--ink-3);
    text-decoration: line-through;
  }
  .messages .viewport {
    flex: 1 1 0;
    min-height: 0;
    overflow: auto scroll;
    overflow-anchor: none;
    scrollbar-width: thin;
    touch-action: pan-x pan-y;
    user-select: none;
    outline-offset: -2px;
  }
  .messages .viewport svg {
    display: block;
  }
  .messages .lane-heads {
    position: sticky;
    top: 0;
    width: fit-content;
    background: var(--card);
    box-shadow: 0 1px 0 var(--line);
  }
  .messages .inspector {
    flex: none;
    height: 68px;
    padding: 7px 14px;
    overflow: auto;
    border-top: 1px solid var(--line);
    background: var(--sunk);
    font-size: 12px;
    color: var(--ink-2);
    outline-offset: -2px;
  }
  .messages .inspector b {
    display: block;
    color: var(--ink);
  }
  .messages .inspector code {
    display: block;
    font-size: 11.5px;
    color: var(--ink);
  }
  .messages .key {
    display: flex;
    flex-wrap: wrap;
    gap: 2px 16px;
    padding: 7px 14px;
    border-top: 1px solid var(--hair);
    font-size: 12px;
    color: var(--ink-2);
  }
  .messages .key li {
    display: flex;
    align-items: center;
    gap: 4px;
  }
  .messages .key svg {
    height: 14px;
  }

  .story {
    padding: 8px;
    font-size: 13.5px;
    line-height: 1.42;
  }
  .story a {
    display: grid;
    grid-template-columns: 18px minmax(0, 1fr);
    gap: 8px;
    padding: 7px 8px;
    border-radius: 7px;
    text-decoration: none;
    outline-offset: -2px;
  }
  .story .key-step {
    border-radius: 7px;
    background: var(--bad-soft);
  }
  .key-step b {
    display: block;
    color: color-mix(in srgb, var(--bad) 80%, var(--ink));
  }
  .story .key-step .number {
    border-color: var(--bad);
    background: var(--bad);
    color: var(--card);
  }
  .story a:is(:hover, .pointed) {
    background: var(--sunk);
  }
  .story a[aria-current='true'] {
    background: color-mix(in srgb, var(--focus) 10%, transparent);
  }
  .messages .number {
    display: inline-block;
    width: 18px;
    height: 18px;
    border: 1px solid var(--ink);
    border-radius: 50%;
    font: 600 10px/16px var(--sans);
    color: var(--ink);
    text-align: center;
    white-space: nowrap;
  }
  .story [aria-current='true'] .number {
    border-color: var(--focus);
    background: var(--focus);
    color: var(--card);
  }
  .messages .listing {
    grid-column: 1 / -1;
    border-top: 1px solid var(--line);
  }
  .messages .listing summary {
    padding: 10px 16px;
    font-size: 13px;
    font-weight: 500;
    outline-offset: -2px;
  }
  .messages .listing li {
    display: grid;
    grid-template-columns: 40px 30ch minmax(0, 1fr);
    gap: 0 8px;
    padding: 3px 16px;
    border-top: 1px solid var(--hair);
    font: 12px/1.5 var(--mono);
    color: var(--ink-2);
  }
  .messages .listing b {
    color: var(--ink);
  }
  .messages .listing i {
    color: var(--m, var(--ink-3));
  }

  @media (min-width: 1001px) {
    .messages:has(.story):has(.diagram:not([hidden])) {
      grid-template-columns: clamp(300px, 31%, 420px) minmax(0, 1fr);
    }
    .story-pane {
      border-right: 1px solid var(--line);
    }
  }
  /* A long story scrolls, so that the diagram and the payload stay in view. */
  @media screen and (min-width: 1001px) {
    .story-pane:has(+ .diagram:not([hidden])) {
      display: flex;
      flex-direction: column;
      contain: size;
    }
    .story {
      overflow-y: auto;
      scrollbar-width: thin;
    }
  }
  @media (max-width: 1000px) {
    .messages .diagram {
      height: clamp(480px, 85vh, 760px);
    }
    .story-pane {
      border-bottom: 1px solid var(--line);
    }
  }
  @media screen and (max-width: 720px) {
    .messages .tools {
      gap: 6px;
      padding: 8px;
    }
    .messages .tools .button {
      padding: 0 8px;
    }
    .messages .listing li {
      grid-template-columns: auto minmax(0, 1fr);
    }
    .messages .listing li > :last-child {
      grid-column: 1 / -1;
    }
  }
`;

const drawing = css`
  .messages text {
    font: ${font.size}px var(--mono);
    fill: var(--ink-2);
    white-space: pre;
    unicode-bidi: isolate;
    pointer-events: none;
  }
  .messages .lane-name {
    font: 600 13px var(--sans);
    fill: var(--ink);
    text-anchor: middle;
  }
  .messages .lane-name.client {
    font-size: 12px;
    font-weight: 400;
  }
  .messages .lane-name.tight {
    font-size: 10px;
  }
  .messages .lane-name.offending {
    fill: var(--bad);
  }
  .messages .lane-note {
    font: 10px var(--sans);
    text-anchor: middle;
  }
  .messages .lane-note.leads {
    font-weight: 600;
    fill: var(--ink);
  }
  .messages .lane-note.byzantine {
    fill: var(--bad);
  }
  .messages .lane-note.skew {
    font-weight: 600;
    fill: var(--clock);
  }
  .messages .active-fault {
    fill: var(--c);
  }
  .messages .time {
    font-size: 10px;
    fill: var(--ink-3);
    text-anchor: end;
  }
  .messages .lifeline {
    stroke: var(--line);
    stroke-width: 1.5;
  }
  .messages :is(.lifeline, .period, .outage, .tag, .log-mark) {
    pointer-events: none;
  }

  .messages .outage.band {
    fill: color-mix(in srgb, var(--c) 5%, var(--card));
  }
  .messages .outage.target {
    fill: color-mix(in srgb, var(--c) 16%, var(--card));
  }
  .messages .outage.target.chosen {
    fill: color-mix(in srgb, var(--c) 28%, var(--card));
  }
  .messages .outage:is(.injected, .healed) {
    stroke: var(--c);
    stroke-width: 1.5;
  }
  .messages .outage.healed {
    stroke-width: 1;
    stroke-dasharray: 4 3;
  }

  .messages .period {
    fill: var(--c);
  }
  .messages .period.is-role {
    fill: color-mix(in srgb, var(--ink) 18%, var(--card));
  }
  .messages .period.is-leads {
    fill: color-mix(in srgb, var(--ink) 42%, var(--card));
  }
  .messages .period.is-down {
    fill: var(--card);
    stroke: var(--ink-3);
    stroke-dasharray: 2 3;
  }
  .messages .period.is-indeterminate {
    fill: color-mix(in srgb, var(--c) 14%, var(--card));
    stroke: var(--c);
    stroke-dasharray: 4 3;
  }
  .messages .period.chosen {
    stroke: var(--focus);
    stroke-width: 2;
  }
  .messages .log-mark {
    fill: var(--card);
    stroke: var(--ink);
  }

  .messages .entry rect {
    fill: transparent;
  }
  .messages .entry.is-failure rect {
    fill: color-mix(in srgb, var(--bad) 9%, transparent);
  }
  .messages .entry.chosen:not(.is-failure) rect {
    fill: color-mix(in srgb, var(--focus) 9%, transparent);
  }
  .messages .entry.pointed:not(.is-failure) rect {
    fill: color-mix(in srgb, var(--ink) 7%, transparent);
  }
  .messages .entry tspan {
    font-weight: 600;
    fill: var(--ink);
  }
  .messages .entry.is-log .caption {
    font-style: italic;
  }
  .messages .entry.is-role .caption {
    fill: var(--ink);
  }
  .messages .entry:is(.is-fault, .is-heal, .is-failure, .is-invoke, .is-return) .caption {
    fill: color-mix(in srgb, var(--c) 85%, var(--ink));
  }
  .messages .entry:is(.is-fault, .is-failure) .caption {
    font-weight: 600;
  }
  .messages .entry.is-receive tspan {
    fill: var(--open);
  }
  .messages .entry.is-gap .caption {
    font-family: var(--sans);
    fill: var(--ink-3);
  }
  .messages .entry.is-gap path {
    stroke: var(--ink-3);
    stroke-dasharray: 1 5;
  }

  .messages .message {
    --m: var(--c, var(--ink));
  }
  .messages .message.minor {
    --m: var(--c, var(--ink-3));
  }
  .messages :is(.fate-late, .fate-duplicate):is(.message, i) {
    --m: var(--open);
  }
  .messages :is(.fate-cut, .fate-stalled, .fate-lost, .fate-down):is(.message, i) {
    --m: var(--bad);
  }
  .messages .message path {
    fill: none;
    stroke: var(--m);
    stroke-width: 1.25;
  }
  .messages .hairline {
    fill: none;
    stroke: color-mix(in srgb, var(--m) 14%, transparent);
  }
  .messages .message.minor .shaft {
    stroke-width: 1;
  }
  .messages .message .reach {
    stroke: transparent;
    stroke-width: 9;
  }
  .messages .message circle {
    fill: var(--m);
  }
  .messages .message .tip {
    stroke-width: 1.6;
  }
  .messages .message:is(.fate-delivered, .fate-late, .fate-duplicate) .tip {
    fill: var(--m);
    stroke-width: 0.5;
  }
  .messages .message.fate-down .tip {
    fill: var(--card);
    stroke-width: 1.25;
  }
  .messages .fate-late .shaft {
    stroke-dasharray: 7 3;
  }
  .messages :is(.fate-cut, .fate-stalled, .fate-lost, .fate-down, .fate-pending) .shaft {
    stroke-dasharray: 2 3;
  }
  .messages .message.faded:not(.pointed) {
    opacity: 0.35;
  }
  .messages .message:is(.chosen, .pointed) .shaft {
    stroke-width: 2.25;
  }
  .messages .type {
    font-size: 10px;
    fill: var(--ink);
    paint-order: stroke;
    stroke: color-mix(in srgb, var(--card) 85%, transparent);
    stroke-width: 3px;
    stroke-linejoin: round;
  }

  .messages .tag rect {
    fill: var(--card);
    stroke: var(--c, var(--ink-3));
  }
  .messages .tag text {
    font-size: 10px;
    fill: var(--c, var(--ink-2));
    text-anchor: middle;
  }
  .messages .tag.is-gap rect {
    stroke: none;
  }
  .messages .tag.leads {
    --c: var(--ink);
  }
  .messages .tag:is(.leads, .is-invoke, .is-failure) rect {
    fill: var(--c);
  }
  .messages .tag:is(.leads, .is-invoke, .is-failure) text {
    font-weight: 600;
    fill: var(--card);
  }
  .messages .step {
    cursor: pointer;
  }
  .messages .step circle {
    fill: var(--card);
    stroke: var(--ink);
  }
  .messages .step text {
    font: 600 10px var(--sans);
    fill: var(--ink);
    text-anchor: middle;
  }
  .messages .step.key-step circle {
    fill: var(--bad);
    stroke: var(--bad);
  }
  .messages .step.chosen circle {
    fill: var(--focus);
    stroke: var(--focus);
  }
  .messages .step:is(.chosen, .key-step) text {
    fill: var(--card);
  }
`;

export const messagesStyle: string = frame + drawing;
