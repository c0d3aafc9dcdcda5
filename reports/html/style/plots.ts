/** The plots of the whole run. */
const css = String.raw;

export const plotsStyle: string = css`
  .zoom {
    display: flex;
    justify-content: flex-end;
    gap: 8px;
    padding: 12px 16px 0;
  }
  .zoom .field {
    flex: 0 1 300px;
    min-width: 120px;
  }
  .track {
    position: relative;
    padding: 4px 8px 8px;
    overflow: hidden;
    cursor: crosshair;
    user-select: none;
    /* A vertical swipe scrolls the page, and a horizontal swipe pans the plots. */
    touch-action: pan-y;
    outline-offset: -2px;
  }
  .track.clickable {
    cursor: pointer;
  }
  .track figcaption {
    padding: 12px 10px 2px;
  }
  .track figcaption p {
    font-size: 12.5px;
    color: var(--ink-2);
  }
  .plot {
    position: relative;
    height: 190px;
  }
  .plot.latency {
    height: calc(290px + var(--rows, 0px));
  }
  .plot.rate {
    height: 270px;
  }
  .cross,
  .selection,
  .ring {
    position: absolute;
    pointer-events: none;
  }
  .cross,
  .selection {
    top: 0;
    bottom: 0;
  }
  .cross {
    width: 1px;
    background: var(--ink-3);
  }
  .selection {
    background: color-mix(in srgb, var(--focus) 18%, transparent);
    border: 1px solid var(--focus);
    border-width: 0 1px;
  }
  .ring {
    width: 14px;
    height: 14px;
    margin: -7px 0 0 -7px;
    border: 2px solid var(--ink);
    border-radius: 50%;
  }
  @media print {
    .plots figure {
      break-inside: avoid;
    }
    .plot canvas {
      width: 100% !important;
      height: 100% !important;
    }
  }
`;
