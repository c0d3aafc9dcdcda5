/** The node logs of an incident. */
const css = String.raw;

export const nodeLogStyle: string = css`
  .node-log .filters {
    padding: 0 28px 10px;
    border: 0;
  }
  .node-log .left-out {
    max-width: none;
    padding: 8px 28px 12px;
    border-top: 1px solid var(--hair);
  }
  .node-log .left-out,
  .node-log [role='status'] {
    font-size: 12.5px;
    color: var(--ink-2);
  }
  .node-log .left-out a {
    margin-left: 4px;
  }
  .node-log .scroll {
    max-height: 300px;
    overflow: auto;
    border-top: 1px solid var(--hair);
  }
  .node-log td {
    padding: 4px 14px 4px 0;
    border: 0;
    font: 12px/1.5 var(--mono);
    color: var(--ink-2);
    unicode-bidi: isolate;
  }
  .node-log td:first-child {
    padding-left: 28px;
    white-space: nowrap;
    color: var(--ink-3);
  }
  .node-log td:nth-child(2) {
    white-space: nowrap;
  }
  .node-log td:last-child {
    width: 100%;
    white-space: normal;
  }
  .node-log .role td:last-child {
    font-weight: 600;
    color: var(--ink);
  }
  .node-log .fault td {
    color: var(--c);
    font-weight: 600;
    background: color-mix(in srgb, var(--c) 9%, transparent);
  }
  .node-log .fault {
    display: table-row;
  }
  .node-log .failure td {
    color: var(--bad);
    font-weight: 600;
    background: var(--bad-soft);
  }

  @media screen and (max-width: 720px) {
    .node-log h3,
    .node-log .filters,
    .node-log .left-out {
      padding-inline: 16px;
    }
    .node-log td:first-child {
      padding-left: 16px;
    }
    .node-log td {
      padding-right: 8px;
      font-size: 11.5px;
    }
  }
`;
