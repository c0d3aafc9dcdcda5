/** The stylesheet of the index page: the styles shared with the page of a run, followed by its own. */
import { baseStyle } from '../html/style/base.ts';
import { frameStyle } from '../html/style/frame.ts';
import { verdictStyle } from '../html/style/verdict.ts';
import { palette } from '../html/style/palette.ts';
import { marksStyle } from '../html/style/marks.ts';
import { tablesStyle } from '../html/style/tables.ts';

const css = String.raw;

/** The running tests on the page of `harness serve`. */
const runningStyle: string = css`
  .notice span {
    display: block;
    margin-top: 24px;
  }
  .running {
    margin-top: 44px;
  }
  .running article {
    display: grid;
    grid-template-columns: minmax(0, 2fr) minmax(0, 3fr);
    gap: 12px 32px;
    align-items: center;
    margin-top: 12px;
    padding: 14px 18px;
  }
  .running progress {
    width: 100%;
    height: 5px;
    margin-top: 8px;
    accent-color: var(--focus);
  }
  .running dl {
    display: grid;
    grid-template-columns: 1fr 1fr 1.6fr 3fr;
    gap: 8px 20px;
  }
  .running dt {
    font-size: 12px;
    color: var(--ink-3);
  }
  .running dd {
    font-weight: 500;
  }

  @media screen and (max-width: 720px) {
    .running article {
      grid-template-columns: minmax(0, 1fr);
    }
    .running dl {
      grid-template-columns: minmax(0, 2fr) minmax(0, 3fr);
    }
  }
`;

/** The status summary and the change badges. */
const statusStyle: string = css`
  .site .lede {
    font-size: 14px;
  }
  .note {
    --c: var(--open);
    --soft: var(--open-soft);
    --edge: var(--open-line);
  }
  .change {
    display: inline-block;
    padding: 0 7px;
    border-radius: 99px;
    border: 1px solid var(--line);
    font-size: 11.5px;
    font-weight: 500;
    line-height: 18px;
    color: var(--ink-2);
    background: var(--card);
    white-space: nowrap;
  }
  .change.new {
    color: var(--c);
    border-color: var(--c);
  }
  .change.recovered {
    color: var(--ok);
    border-color: var(--ok-line);
    background: var(--ok-soft);
  }
  .word {
    color: var(--c);
  }
  .site h1 {
    max-width: none;
  }
  #results {
    margin-top: 32px;
  }
  .notable {
    margin-top: 16px;
  }
  .notable li,
  .site .list li {
    display: grid;
    grid-template-columns: 16px minmax(0, 1fr);
    gap: 12px;
    padding: 14px 18px;
    font-size: 13px;
  }
  .notable li + li {
    border-top: 1px solid var(--hair);
  }
  .notable .mark {
    margin-top: 2px;
  }
  .notable p + p {
    margin-top: 3px;
  }
  .notable b {
    font-size: 14px;
  }
  .flag {
    white-space: nowrap;
  }
  .notable .repeat {
    display: flex;
    gap: 10px;
    align-items: center;
    margin-top: 8px;
  }
  .notable .repeat code {
    flex: 1 1 auto;
    min-width: 0;
    padding: 6px 10px;
    border-radius: 7px;
    background: var(--sunk);
  }
  .ok .word,
  .found .word,
  .quiet .word {
    color: var(--ink-2);
  }
`;

/** The trends table and its sparklines. */
const trendsStyle: string = css`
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

/** The grid of a matrix. */
const gridStyle: string = css`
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

/** The list of results and its filter controls. */
const resultsStyle: string = css`
  .filter {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 8px;
    margin-top: 16px;
    font-size: 13px;
    color: var(--ink-2);
  }
  .day {
    margin-top: 16px;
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
    display: none !important;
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
    .filter .field {
      width: calc(50% - 4px);
    }
    .notable .repeat code {
      overflow-x: auto;
      white-space: nowrap;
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

export const stylesheet: string = [
  palette,
  baseStyle,
  marksStyle,
  frameStyle,
  verdictStyle,
  tablesStyle,
  runningStyle,
  statusStyle,
  trendsStyle,
  gridStyle,
  resultsStyle,
].join('');
