/** The list of results and its filter controls. */
const css = String.raw;

export const resultsStyle: string = css`
  .filter {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 8px;
    flex: 0 1 auto !important;
    font-size: 13px;
    color: var(--ink-2);
  }
  .day {
    margin-top: 28px;
  }
  .day > h3 {
    margin-bottom: 10px;
  }
  /* There may be thousands of results, so let the browser lay them out as they scroll into view. */
  .day > .card {
    content-visibility: auto;
    contain-intrinsic-height: auto 500px;
  }
  .day > .card + .card {
    margin-top: 14px;
  }
  .runs th:nth-child(n + 3),
  .runs td:nth-child(n + 3) {
    text-align: right;
    white-space: nowrap;
  }
  .runs td:nth-child(2) {
    width: 60%;
  }
  .runs td small {
    display: block;
    font-size: 12.5px;
    color: var(--ink-2);
  }
  .verdict-word {
    display: inline-flex;
    gap: 8px;
    color: var(--c);
    font-weight: 500;
    overflow-wrap: normal;
  }
  .verdict-word .mark {
    margin-top: 2px;
  }
  :is(tr, li)[data-off] {
    display: none;
  }
  .matrix .list {
    border-top: 1px solid var(--line);
  }
  .skipped {
    padding: 12px 18px;
    border-top: 1px solid var(--line);
    font-size: 13px;
    color: var(--ink-2);
  }
  .skipped summary {
    cursor: pointer;
  }
  .skipped li {
    margin-top: 6px;
  }

  @media screen and (max-width: 720px) {
    .filter,
    .filter .field {
      width: 100%;
    }
    .runs,
    .runs tbody,
    .runs td {
      display: block;
    }
    .runs thead {
      display: none;
    }
    .runs tr {
      display: grid;
      grid-template-columns: repeat(4, minmax(0, 1fr));
      gap: 4px 12px;
      padding: 14px 16px;
      border-bottom: 1px solid var(--hair);
    }
    .runs tr:last-child {
      border-bottom: 0;
    }
    .runs td {
      border: 0;
      padding: 0;
    }
    .runs td:nth-child(n) {
      width: auto;
      text-align: left;
    }
    .runs td:nth-child(-n + 2) {
      grid-column: 1 / -1;
    }
    .runs td[data-label]::before {
      content: attr(data-label);
      display: block;
      font-size: 11.5px;
      color: var(--ink-3);
    }
  }
`;
