/** The grid of a matrix. */
const css = String.raw;

export const gridStyle: string = css`
  .matrix > header {
    display: flex;
    flex-wrap: wrap;
    gap: 2px 16px;
    align-items: baseline;
    padding: 14px 18px;
    border-bottom: 1px solid var(--line);
  }
  .matrix h4 {
    margin: 0;
    font-size: 14px;
    font-weight: 600;
  }
  .matrix .scroll {
    overflow-x: auto;
  }
  .grid th[scope='row'] {
    color: var(--ink);
    font-size: 13px;
    white-space: normal;
    min-width: 110px;
  }
  .grid thead .swatch {
    margin-right: 7px;
  }
  .grid td {
    padding: 0;
    border-left: 1px solid var(--hair);
    min-width: 150px;
  }
  .result {
    padding: 10px 14px;
  }
  .result:is(.bad, .open, .finding) {
    background: var(--soft);
  }
  .result p {
    display: grid;
    grid-template-columns: 16px minmax(0, 1fr);
    gap: 8px;
  }
  .result .mark {
    margin-top: 1px;
  }
  .result small {
    display: block;
    padding-left: 24px;
    font-size: 12px;
    color: var(--ink-2);
  }
  .result small span {
    margin-right: 6px;
    white-space: nowrap;
  }
  .grid .none {
    display: block;
    padding: 10px 14px;
    color: var(--ink-3);
  }
  .result[data-off] {
    visibility: hidden;
  }

  @media screen and (max-width: 720px) {
    .grid,
    .grid tbody,
    .grid tr,
    .grid :is(th, td) {
      display: block;
    }
    .grid thead {
      display: none;
    }
    .grid tr {
      padding: 10px 0;
      border-bottom: 1px solid var(--line);
    }
    .grid tr:last-child {
      border-bottom: 0;
    }
    .grid th[scope='row'] {
      padding: 0 16px 6px;
      border: 0;
      font-weight: 600;
    }
    .grid td {
      display: grid;
      grid-template-columns: 96px minmax(0, 1fr);
      align-items: baseline;
      border: 0;
    }
    .grid td::before {
      content: attr(data-label);
      padding-left: 16px;
      font-size: 12px;
      color: var(--ink-3);
    }
    .result,
    .grid .none {
      padding: 5px 14px;
    }
  }
`;
