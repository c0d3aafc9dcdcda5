/** The history view above the list of operations, and the page of a history file. */
const css = String.raw;

export const historyStyle: string = css`
  .timeline {
    border-bottom: 1px solid var(--line);
  }
  .timeline-head {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 8px 16px;
    padding: 10px 16px;
  }
  .timeline .legend {
    display: flex;
    flex: 1 1 300px;
    flex-wrap: wrap;
    gap: 2px 14px;
    font-size: 12px;
    color: var(--ink-2);
  }
  .timeline .legend li {
    display: flex;
    align-items: center;
    gap: 5px;
  }
  .timeline .legend canvas {
    width: 18px;
    height: 16px;
  }
  .timeline-buttons {
    display: flex;
    gap: 6px;
    margin-left: auto;
  }
  .timeline-buttons .button {
    min-width: 36px;
  }
  .timeline-lanes {
    position: relative;
    margin: 0 8px;
    cursor: crosshair;
    user-select: none;
    /* A vertical swipe scrolls the page, and a horizontal swipe pans the view. */
    touch-action: pan-y;
  }
  .timeline-lanes.clickable {
    cursor: pointer;
  }
  .timeline-lanes canvas {
    display: block;
    width: 100%;
  }
  .timeline-notes {
    padding: 6px 18px 10px;
    font-size: 12.5px;
    color: var(--ink-2);
  }
  /*
   * This note describes the item under the pointer. A fixed height keeps the list below from jumping when the text
   * changes.
   */
  .timeline-notes [data-pointed] {
    height: 3em;
    overflow-y: auto;
    color: var(--ink);
  }
  .timeline-notes .count {
    text-align: right;
  }
  .check-notes {
    margin-top: 16px;
  }
  @media screen and (max-width: 720px) {
    .timeline-notes [data-pointed] {
      height: 6em;
    }
  }
`;
