/** The trends table and its sparklines. */
const css = String.raw;

export const trendsStyle: string = css`
  .trends th[scope='row'] {
    color: var(--ink);
    font-size: 13px;
    white-space: normal;
  }
  .trends small {
    display: block;
    font-size: 12px;
    font-weight: 400;
    color: var(--ink-3);
  }
  .trends td {
    font-size: 12.5px;
    color: var(--ink-2);
  }
  .trends svg {
    display: inline-block;
    max-width: 100%;
    margin-right: 8px;
    vertical-align: middle;
  }
  .trends thead th:first-child {
    width: 26%;
  }
  .nowrap {
    white-space: nowrap;
  }
  .verdicts rect {
    fill: var(--c);
    stroke: var(--c);
  }
  .verdicts .ok {
    opacity: 0.55;
  }
  .verdicts :is(.open, .found, .quiet) {
    fill: none;
  }
  .curve polyline {
    fill: none;
    stroke: var(--ink-3);
    stroke-width: 1.2;
    stroke-linejoin: round;
  }
  .curve circle {
    fill: var(--ink);
  }
  .curve .marked {
    fill: var(--open);
  }
  .trends .drift {
    color: var(--ink-2);
    font-weight: 500;
  }
  .trends .worse {
    color: var(--open);
  }
  .more {
    margin-top: 12px;
  }
  .more summary {
    cursor: pointer;
    font-size: 13px;
    color: var(--ink-2);
    margin-bottom: 10px;
  }

  @media screen and (max-width: 720px) {
    .trends,
    .trends tbody,
    .trends :is(th, td)[scope='row'],
    .trends td {
      display: block;
    }
    .trends thead {
      display: none;
    }
    .trends .curve {
      width: 64px;
    }
    .trends tr {
      display: grid;
      grid-template-columns: minmax(0, 1fr) minmax(0, 1fr);
      gap: 8px 16px;
      padding: 14px 16px;
      border-bottom: 1px solid var(--hair);
    }
    .trends tr:last-child {
      border-bottom: 0;
    }
    .trends :is(th, td) {
      border: 0;
      padding: 0;
    }
    .trends th {
      grid-column: 1 / -1;
    }
    .trends td::before {
      content: attr(data-label);
      display: block;
      font-size: 11.5px;
      color: var(--ink-3);
    }
  }
`;
