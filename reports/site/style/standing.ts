/** The status summary and the change badges. */
const css = String.raw;

export const statusStyle: string = css`
  .site .lede {
    font-size: 14px;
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
  .notable {
    margin-top: 28px;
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
