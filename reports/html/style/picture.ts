/** The pictures of a system's state. */
const css = String.raw;

export const pictureStyle: string = css`
  figure.state {
    flex: none;
    margin: 0;
    padding: 12px 14px;
    border-top: 1px solid var(--line);
  }
  figure.state svg {
    display: block;
    width: 100%;
    max-width: 400px;
    margin: 0 auto 6px;
  }
  figure.state figcaption {
    color: var(--ink-2);
    font-size: 12px;
    line-height: 1.4;
    overflow-wrap: anywhere;
  }
  .shapes g {
    color: var(--ink-2);
    fill: currentColor;
  }
  .shapes :is(rect, path) {
    stroke: currentColor;
    fill-opacity: 0;
    stroke-width: 1.3;
  }
  .shapes g:not(.dashed) rect {
    fill-opacity: 0.16;
  }
  .shapes .dashed {
    stroke-dasharray: 3 2.5;
  }
  .shapes text {
    font: 500 10.5px var(--sans);
    fill: currentColor;
    dominant-baseline: central;
  }
  .shapes g:not(.in-faint) rect ~ text {
    fill: var(--ink);
  }
  .shapes .in-faint {
    color: var(--ink-3);
  }
  .shapes .in-faint :not(text) {
    opacity: 0.4;
  }
  .shapes .in-blue {
    color: var(--read);
  }
  .shapes .in-orange {
    color: var(--write);
  }
  .shapes .in-green {
    color: var(--ok);
  }
  .shapes .in-purple {
    color: var(--partition);
  }
  .shapes .in-red {
    color: var(--bad);
  }
`;
