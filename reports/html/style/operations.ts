/** The list of all operations. */
const css = String.raw;

export const operationsStyle: string = css`
  .operations {
    overflow: hidden;
  }
  .filters {
    display: flex;
    flex-wrap: wrap;
    gap: 8px;
    padding: 12px 16px;
    align-items: center;
    border-bottom: 1px solid var(--line);
  }
  .filters .field {
    max-width: 200px;
  }
  .filters input {
    font: inherit;
    font-size: 13px;
  }
  .filters .switch {
    flex-wrap: wrap;
  }

  .rows {
    position: relative;
    height: clamp(90px, var(--row-count, 20) * 28px + 34px, 400px);
    overflow-y: auto;
    font-size: 12.5px;
    outline-offset: -2px;
    isolation: isolate;
  }
  .rows [role='row'] {
    display: grid;
    /* The clients column is wide enough for its title, or has no width if there are too many clients to show. */
    --clients-width: min(var(--clients, 0) * 70px, max(70px, var(--clients, 0) * 13px));
    grid-template-columns: 72px var(--clients-width) 88px 92px 60px minmax(120px, 1fr) minmax(120px, 150px) minmax(
        120px,
        190px
      );
    column-gap: 14px;
    align-items: center;
    height: 28px;
    padding: 0 16px 0 20px;
    white-space: nowrap;
  }
  .rows .titles {
    position: sticky;
    top: 0;
    z-index: 1;
    height: 32px;
    background: var(--card);
    border-bottom: 1px solid var(--line);
    color: var(--ink-3);
    font-size: 12px;
    font-weight: 500;
  }
  /* Keep the rows below the focus outline of the list. */
  .space {
    position: relative;
    z-index: -1;
  }
  .space [role='row'] {
    position: absolute;
    left: 0;
    right: 0;
    cursor: pointer;
  }
  .space [role='row']:hover {
    background: var(--sunk);
  }
  .space [aria-selected='true'] {
    background: var(--sunk);
  }
  .space [aria-selected='true']::after {
    content: '';
    position: absolute;
    inset: 0;
    box-shadow: inset 0 0 0 1.5px var(--focus);
    pointer-events: none;
  }
  .rows [role='row'] > * {
    overflow: hidden;
    text-overflow: ellipsis;
    unicode-bidi: isolate;
  }
  :is(.outcome-bad, .outcome-found) [data-outcome='impossible'] {
    background: var(--bad-soft);
  }
  .rows .time,
  .rows .node,
  .rows .latency {
    color: var(--ink-2);
  }
  .rows .more {
    color: var(--ink-3);
    margin-left: 6px;
  }
  .rows .call {
    font-family: var(--mono);
    font-size: 12px;
  }
  .rows .call .f {
    color: var(--c);
    font-weight: 500;
  }
  .rows .latency {
    display: grid;
    grid-template-columns: minmax(0, 1fr) 58px;
    gap: 8px;
    align-items: center;
    text-align: right;
  }
  .rows .bar {
    display: block;
    height: 4px;
    border-radius: 2px;
    background: var(--c);
    opacity: 0.75;
  }
  .rows .titles > :nth-child(7) {
    text-align: right;
  }
  .rows .outcome {
    display: flex;
    gap: 7px;
    align-items: center;
  }
  .rows .outcome > * {
    flex: none;
  }
  .rows .outcome .more {
    flex: 1 1 0;
    margin: 0;
    overflow: hidden;
    text-overflow: ellipsis;
  }
  .rows .outcome .mark {
    display: grid;
  }
  .rows .event {
    grid-column: 3 / -1;
    font-weight: 500;
  }
  .rows .event .swatch {
    margin-right: 8px;
  }
  .rows .rail {
    position: absolute;
    left: 0;
    top: 0;
    bottom: 0;
    display: flex;
  }
  .rows .rail > * {
    width: 4px;
    background: var(--c, transparent);
  }
  .rows .rail .k-kill {
    background: repeating-linear-gradient(var(--c) 0 3px, transparent 3px 5px);
  }
  .rows .rail .k-pause {
    background: repeating-linear-gradient(var(--c) 0 5px, transparent 5px 7px);
  }
  .rows .clients {
    display: flex;
    align-self: stretch;
    overflow: visible;
  }
  .rows .clients > * {
    position: relative;
    width: 13px;
    background: linear-gradient(var(--hair), var(--hair)) center / 1px 100% no-repeat;
  }
  .rows .clients > * > * {
    position: absolute;
    left: 4px;
    width: 5px;
    top: 0;
    bottom: 50%;
    background: var(--c);
  }
  .rows .clients .continues {
    bottom: 0;
  }
  .rows .clients .starts {
    top: calc(50% - 3px);
    bottom: calc(50% - 3px);
    border-radius: 3px;
  }
  .rows .clients .starts.continues {
    bottom: 0;
    border-radius: 3px 3px 0 0;
  }
  .rows .none {
    padding: 16px 18px;
    color: var(--ink-2);
  }
  .details {
    min-height: 42px;
    padding: 11px 18px;
    border-top: 1px solid var(--line);
    font-size: 12.5px;
    color: var(--ink-2);
  }
  .print-only {
    display: none;
  }

  @media screen and (max-width: 1000px) {
    .rows .clients,
    .rows .titles > :nth-child(2) {
      display: none;
    }
    .rows [role='row'] {
      grid-template-columns: 66px 80px 84px 52px minmax(110px, 1fr) 66px minmax(90px, 150px);
    }
    .rows .track {
      display: none;
    }
    .rows .latency {
      display: block;
    }
  }
  @media screen and (max-width: 720px) {
    .rows [role='row'] {
      display: flex;
      column-gap: 10px;
      padding-right: 12px;
    }
    .rows .time {
      flex: none;
    }
    .rows .key {
      flex: none;
      max-width: 72px;
      color: var(--ink-3);
    }
    .rows .call {
      flex: 1;
    }
    .rows .event {
      flex: 1;
    }
    .rows .titles,
    .rows .process,
    .rows .node,
    .rows .outcome .more,
    .rows [data-outcome='ok'] .word,
    .rows [data-outcome]:not([data-outcome='ok']) .latency {
      display: none;
    }
  }
  @media print {
    .print-only {
      display: block;
    }
  }
`;
