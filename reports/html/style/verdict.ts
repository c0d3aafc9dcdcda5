/** The verdict summary and the key figures. */
const css = String.raw;

export const verdictStyle: string = css`
  .verdict {
    padding-top: 44px;
    margin-top: 0;
  }
  .pill {
    display: inline-flex;
    align-items: center;
    gap: 7px;
    font-size: 13px;
    font-weight: 600;
    padding: 3px 11px 3px 5px;
    border-radius: 99px;
    background: var(--soft);
    color: var(--c);
    border: 1px solid var(--edge);
  }
  .verdict h1 {
    margin-top: 16px;
    max-width: 29ch;
  }
  .lede {
    margin-top: 12px;
    font-size: 16px;
    line-height: 1.55;
    color: var(--ink-2);
    max-width: 76ch;
    text-wrap: pretty;
  }

  .verdict.first-screen {
    padding-top: 26px;
  }
  /* Only the heading of the next section shows below it. A taller window has room for the story. */
  @media screen and (max-height: 900px) {
    .verdict.first-screen {
      min-height: calc(100vh - 116px);
    }
  }
  .first-screen + section {
    margin-top: 28px;
  }
  .first-screen h1 {
    display: flex;
    gap: 9px;
    margin: 0;
    max-width: none;
    font-size: 15px;
    line-height: 20px;
    letter-spacing: 0;
    color: var(--c);
    text-wrap: pretty;
  }
  .first-screen h1 .mark {
    margin-top: 2px;
  }
  .first-screen .lede {
    margin-top: 8px;
    max-width: none;
    font-size: clamp(16px, 1.7vw, 21px);
    line-height: 1.38;
    letter-spacing: -0.01em;
    color: var(--ink);
  }
  .first-screen > .card {
    margin-top: 18px;
  }
  .bug-report {
    margin-top: 12px;
  }
  .notes {
    margin-top: 10px;
    font-size: clamp(13.5px, 1.2vw, 15px);
    color: var(--ink-2);
  }
  .notes dd:not(:last-child) {
    margin-bottom: 4px;
  }
  .notes dt {
    float: left;
    margin-right: 10px;
    font-weight: 600;
    color: var(--ink);
  }
  .rest,
  .rest[open]::details-content {
    display: inline;
  }
  .rest:not([open]) {
    display: inline-block;
  }
  .rest summary {
    display: inline;
    padding: 1px 7px;
    background: var(--sunk);
    font-size: 13px;
    color: var(--ink-2);
  }
  .check-notes {
    margin-top: 16px;
  }

  .context {
    margin-top: 20px;
    display: flex;
    flex-wrap: wrap;
    gap: 12px 48px;
  }
  .context > div {
    min-width: 0;
    max-width: 76ch;
  }
  .context > .hint {
    flex-basis: 100%;
  }
  .context dt {
    font-size: 12px;
    color: var(--ink-3);
  }
  .context dd {
    font-weight: 500;
  }
  .context small {
    font-size: 12.5px;
    font-weight: 400;
    color: var(--ink-2);
  }
  .context dd > small {
    display: block;
  }

  .claims {
    margin-top: 20px;
    display: flex;
    flex-wrap: wrap;
    gap: 8px 28px;
    font-size: 13px;
  }
  .claim small::before {
    content: '· ';
  }
  .claim {
    display: flex;
    gap: 8px;
  }
  .claim .mark {
    margin-top: 2px;
  }
  .claim .word {
    color: var(--c);
  }
  .claims small {
    font-size: 12.5px;
    color: var(--ink-2);
  }

  .workload-figures {
    margin-top: 12px;
    font-size: 13px;
    color: var(--ink-2);
  }

  .facts {
    display: grid;
    grid-template-columns: repeat(4, minmax(0, 1fr));
    gap: 18px 32px;
  }
  .facts .wide {
    grid-column: 1 / -1;
  }
  .facts code {
    display: inline-block;
    margin-right: 0.5ch;
  }
  .facts dt {
    font-size: 12px;
    color: var(--ink-3);
  }
  .facts dd {
    margin-top: 1px;
    font-weight: 500;
  }
  .facts small {
    display: block;
    font-size: 12.5px;
    font-weight: 400;
    color: var(--ink-2);
  }

  .command {
    margin-top: 16px;
    display: grid;
    grid-template-columns: auto minmax(0, 1fr) auto;
    gap: 24px;
    align-items: center;
    padding: 9px 10px 9px 18px;
  }
  .command > span {
    font-size: 12.5px;
    color: var(--ink-2);
  }
  .command code {
    font-size: 12.5px;
    line-height: 1.5;
  }
  .command .flag {
    white-space: nowrap;
  }
  .command code::before {
    content: '$ ';
    color: var(--ink-3);
  }

  @media screen and (max-width: 1000px) {
    .facts {
      grid-template-columns: repeat(2, minmax(0, 1fr));
    }
  }
  @media screen and (max-width: 720px) {
    .wrap {
      padding: 0 18px;
    }
    h1 {
      font-size: 25px;
    }
    .verdict {
      padding-top: 28px;
    }
    .context {
      margin-top: 16px;
    }
    .claims {
      display: grid;
      gap: 6px;
    }
    .facts {
      gap: 14px 20px;
    }
    .command {
      grid-template-columns: minmax(0, 1fr) auto;
      gap: 2px 10px;
      padding: 10px 12px 10px 14px;
    }
    .command > span {
      grid-column: 1 / -1;
    }
    /* A wrapped command could fill the screen. */
    .command code {
      overflow-x: auto;
      white-space: nowrap;
    }
  }
`;
