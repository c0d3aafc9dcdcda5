/** Tables, lists and print styles. */
const css = String.raw;

export const tablesStyle: string = css`
  table {
    border-collapse: collapse;
    width: 100%;
    font-size: 13px;
  }
  th {
    font-weight: 500;
    color: var(--ink-3);
    text-align: left;
    font-size: 12px;
    white-space: nowrap;
  }
  th,
  td {
    padding: 10px 14px;
    border-bottom: 1px solid var(--hair);
    vertical-align: top;
  }
  tbody tr:last-child :is(th, td) {
    border-bottom: 0;
  }
  .faults td:first-child {
    overflow-wrap: anywhere;
  }
  .faults td:not(:first-child) {
    white-space: nowrap;
  }
  .faults .wraps {
    white-space: normal;
  }
  .faults .harm {
    color: var(--bad);
  }
  .faults + .caption {
    margin: 0;
    padding: 4px 14px 12px;
  }
  .confirmations {
    list-style: none;
    margin: 0;
    padding: 0 18px 12px;
    font-size: 13px;
  }
  .confirmations li {
    display: grid;
    gap: 4px;
    padding: 8px 0;
    overflow-wrap: anywhere;
  }
  .fault {
    display: inline-flex;
    gap: 8px;
    align-items: center;
    font-weight: 500;
  }
  .faults td:first-child .sub {
    padding-left: 18px;
  }
  .proof {
    display: grid;
    grid-template-columns: 16px minmax(0, 1fr);
    gap: 7px;
  }
  .proof .mark {
    margin-top: 2px;
  }
  .proof.open b {
    color: var(--open);
    font-weight: 500;
  }
  .versions {
    margin: 0 18px 12px;
  }
  .versions svg {
    display: block;
    width: 100%;
    height: 6px;
    background: var(--line);
    fill: var(--ok);
  }
  .meter {
    width: 60px;
    height: 6px;
    margin-right: 6px;
    border-radius: 3px;
    vertical-align: 1px;
  }
  .served .meter {
    width: 28px;
  }
  .meter .track {
    fill: var(--line);
  }
  .meter .part {
    fill: var(--ok);
  }
  .empty {
    padding: 16px 18px;
    color: var(--ink-2);
  }
  .list li {
    display: grid;
    grid-template-columns: 16px minmax(0, 1fr);
    gap: 12px;
    padding: 12px 18px;
    font-size: 13px;
  }
  .list li + li {
    border-top: 1px solid var(--hair);
  }
  .list .mark {
    margin-top: 2px;
  }
  .list b {
    font-weight: 500;
  }
  .list pre {
    margin-top: 6px;
    padding: 10px 12px;
    border-radius: 7px;
    background: var(--sunk);
    font-size: 12px;
    white-space: pre-wrap;
  }
  #commands pre {
    padding: 12px 18px;
  }
  .request {
    padding: 8px 0;
    font: 12.5px/1.5 var(--mono);
  }
  .request ol {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  .request :is(li, summary, p) {
    padding: 3px 18px;
    color: var(--ink-2);
  }
  .request li {
    display: flex;
    flex-wrap: wrap;
    gap: 0 2ch;
    overflow-wrap: anywhere;
  }
  .request li > :nth-child(1) {
    width: 10ch;
    text-align: right;
  }
  .request li > :nth-child(2) {
    width: 32ch;
  }
  .request li > :nth-child(3) {
    flex: 1 30ch;
  }
  .request li:not([data-step='message']) {
    color: var(--ink);
    background: var(--sunk);
  }
  .request li[data-step='marked'] {
    background: var(--bad-soft);
  }
  .request b {
    color: var(--bad);
  }
  .request summary {
    cursor: pointer;
  }
  .folds {
    margin-top: 20px;
    overflow: clip;
  }
  .fold:not(:first-child) {
    border-top: 1px solid var(--hair);
  }
  .fold > summary {
    padding: 9px clamp(16px, 3vw, 28px);
    color: var(--ink-2);
    font-size: 13px;
    outline-offset: -2px;
    cursor: pointer;
  }
  .fold > .introduction {
    padding: 4px clamp(16px, 3vw, 28px) 14px;
    font-size: 13px;
    color: var(--ink-2);
  }
  @media (min-width: 721px) {
    .fold > .list > li,
    .fold > table tr > :first-child {
      padding-left: 28px;
    }
  }
  .fold > summary:hover {
    background: var(--sunk);
  }
  .fold > summary > b {
    margin: 0 8px 0 4px;
    color: var(--ink);
    font-weight: 500;
  }
  .files {
    display: grid;
    grid-template-columns: repeat(4, minmax(0, 1fr));
    gap: 14px 32px;
    margin-top: 14px;
  }
  .files a,
  .files .mono {
    font-family: var(--mono);
    font-size: 12.5px;
  }
  .files small {
    display: block;
    font-size: 12.5px;
    color: var(--ink-2);
  }

  @media screen and (max-width: 1000px) {
    .files {
      grid-template-columns: repeat(2, minmax(0, 1fr));
    }
  }
  @media screen and (max-width: 720px) {
    .files {
      grid-template-columns: minmax(0, 1fr);
    }
    .faults,
    .faults tbody,
    .faults td {
      display: block;
      min-width: 0;
    }
    .faults thead {
      display: none;
    }
    .faults tr {
      display: grid;
      grid-template-columns: minmax(0, 1fr) minmax(0, 1fr);
      gap: 2px 16px;
      padding: 14px 16px;
      border-bottom: 1px solid var(--hair);
    }
    .faults tr:last-child {
      border-bottom: 0;
    }
    .faults td {
      border: 0;
      padding: 2px 0;
    }
    .faults td:is(:first-child, :last-child) {
      grid-column: 1 / -1;
    }
    .faults td[data-label]::before {
      content: attr(data-label);
      display: block;
      font-size: 11.5px;
      color: var(--ink-3);
      margin-top: 5px;
    }
  }

  @page {
    size: A4;
    margin: 14mm 12mm;
  }
  @media print {
    :root,
    :root[data-theme='dark'] {
      color-scheme: light;
      zoom: 0.68;
    }
    * {
      -webkit-print-color-adjust: exact;
      print-color-adjust: exact;
    }
    body {
      background: #fff;
      font-size: 12px;
    }
    header.top,
    .noprint,
    #tooltip {
      display: none !important;
    }
    .wrap {
      max-width: none;
      padding: 0;
    }
    .fold::details-content {
      content-visibility: visible;
    }
    .card {
      box-shadow: none;
    }
    section {
      margin-top: 28px;
    }
    .verdict {
      padding-top: 0;
    }
    footer.wrap {
      margin-top: 28px;
      padding: 10px 0 0;
    }
    .drawing svg {
      max-height: 520px;
    }
    .section-head,
    h2,
    h3 {
      break-after: avoid;
    }
    tr,
    figure,
    .facts,
    .columns > div,
    .order li,
    .list li {
      break-inside: avoid;
    }
  }
`;
