/** The picture of a failure of the workload `commands`. */
const css = String.raw;

export const commandFigureStyle: string = css`
  .card .command-figure {
    display: grid;
    grid-auto-flow: column;
    grid-auto-columns: minmax(0, 1fr);
    gap: 16px 40px;
    padding: 16px clamp(16px, 3vw, 28px) 18px;
    font-size: 13px;
  }
  .command-figure h2 {
    margin-bottom: 6px;
    font-size: 13px;
    letter-spacing: 0;
  }
  .command-figure pre {
    max-height: min(360px, 30vh);
    overflow: auto;
    padding: 10px 12px;
    border-radius: 7px;
    background: var(--sunk);
    white-space: pre-wrap;
  }
  .command-figure summary {
    padding: 6px 0;
    color: var(--ink-2);
  }
  .command-figure .dumps {
    width: 100%;
    table-layout: fixed;
    border-collapse: collapse;
  }
  .command-figure .dumps :is(th, td) {
    padding: 1px 8px;
    border: 0;
    text-align: left;
    vertical-align: top;
    white-space: normal;
    font-size: 13px;
  }
  .command-figure .dumps thead td {
    width: 124px;
  }
  .command-figure .dumps :is(thead th, th[scope='rowgroup']) {
    font-weight: 600;
    color: var(--ink);
  }
  .command-figure .dumps th[scope='rowgroup'] {
    padding-block: 3px;
    background: var(--sunk);
  }
  .command-figure .dumps th[scope='row'] {
    padding-right: 0;
    font-size: 12px;
    font-weight: 400;
    color: var(--ink-2);
  }
  .command-figure mark {
    border-radius: 3px;
    background: var(--bad-soft);
    box-shadow: 0 0 0 1px var(--bad-line);
    color: var(--bad);
    font-weight: 600;
  }
  .command-figure .missing {
    padding: 0 5px;
  }
  .command-list li {
    padding: 2px 10px;
    border-left: 3px solid var(--line);
  }
  .command-list a {
    text-decoration: none;
  }
  .command-list a:hover {
    text-decoration: underline;
  }
  .command-list small {
    font-size: 12px;
  }
  .command-list :is(small, .prompt, .event) {
    color: var(--ink-2);
  }
  .command-list .event {
    background: var(--sunk);
  }
  .command-list .suspect {
    border-color: var(--bad);
    background: var(--bad-soft);
  }
  .command-list .suspicion {
    display: block;
    color: var(--bad);
  }
  .command-figure .sub {
    margin-top: 8px;
  }
  .command-figure .suspects {
    display: none;
  }
  .command-figure .suspects p {
    padding: 2px 10px;
    border-left: 3px solid var(--bad);
    background: var(--bad-soft);
  }
  .card .race-figure {
    grid-auto-flow: row;
  }
  .race-figure .dumps :is(th, td) {
    padding-block: 3px;
  }
  .race-figure .dumps:not(.lanes) {
    table-layout: auto;
  }
  .race-figure .dumps th {
    overflow-wrap: normal;
  }
  .race-figure .dumps td {
    overflow-wrap: anywhere;
  }
  .race-figure .lanes :is(th, td) {
    border-left: 3px solid var(--line);
  }
  .race-figure .lanes tr {
    height: 22px;
  }
  .race-figure .lanes .open {
    border-color: var(--ink-2);
    background: var(--sunk);
  }
  .race-figure .lanes small {
    display: block;
    color: var(--ink-2);
    font-size: 12px;
  }
  @media screen and (max-width: 900px) {
    .card .command-figure {
      grid-auto-flow: row;
    }
    .command-figure .suspects {
      display: block;
    }
    .command-figure .dumps thead td {
      width: 104px;
    }
  }
`;
