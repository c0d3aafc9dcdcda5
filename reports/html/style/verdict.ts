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
  .lede.needs {
    font-weight: 600;
    color: var(--ink);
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
  .verdict > .sub {
    margin-top: 12px;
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
    margin-left: 8px;
  }
  .context dd.more > small {
    margin-left: 0;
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
    margin-top: 48px;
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
    margin-top: 24px;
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
    section {
      margin-top: 56px;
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
    /* Keep the command on one line, so that the first incident stays near the top. */
    .command code {
      overflow-x: auto;
      white-space: nowrap;
    }
  }
`;
