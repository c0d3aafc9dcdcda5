/** Incident drawings: operations and nodes as bars on a timeline. */
import { sizes } from '../client/drawing/labels.ts';

const css = String.raw;

export const drawingStyle: string = css`
  .drawing svg {
    display: block;
    width: 100%;
    height: auto;
  }
  .drawing text {
    font-family: var(--sans);
    fill: var(--ink);
    pointer-events: none;
    white-space: pre;
    unicode-bidi: isolate;
    paint-order: stroke;
    stroke: color-mix(in srgb, var(--card) 75%, transparent);
    stroke-width: 3px;
    stroke-linejoin: round;
  }
  .drawing .inside,
  .drawing .badge {
    stroke: none;
  }
  .drawing .name {
    font-size: ${sizes.name}px;
    font-weight: 600;
  }
  .drawing .name.offending {
    fill: var(--bad);
  }
  .drawing .more {
    font-size: ${sizes.more}px;
    fill: var(--ink-2);
  }
  .drawing .value {
    font: 500 ${sizes.value}px var(--mono);
  }
  .drawing .value.offending {
    fill: color-mix(in srgb, var(--bad) 80%, var(--ink));
    font-weight: 600;
  }
  .drawing .value.inside {
    fill: var(--card);
  }
  .drawing .value.light {
    fill: var(--ink);
  }
  .drawing .role {
    font-size: ${sizes.role}px;
  }
  .drawing text.role {
    fill: var(--ink-2);
    stroke: none;
  }
  .drawing .leader {
    font-size: ${sizes.leader}px;
    stroke: none;
    font-weight: 600;
  }
  .drawing text.fault {
    font-size: ${sizes.fault}px;
    font-weight: 600;
    /* Extra contrast, because overlapping faults darken the background. */
    fill: color-mix(in srgb, var(--c) 75%, var(--ink));
  }
  .drawing .tick {
    font-size: ${sizes.tick}px;
    fill: var(--ink-3);
  }
  .drawing .badge {
    font-size: ${sizes.badge}px;
  }

  .drawing .rule {
    stroke: var(--hair);
  }
  .drawing .rule.strong,
  .drawing line.tick {
    stroke: var(--line);
  }
  .drawing g.fault rect {
    fill: color-mix(in srgb, var(--c) 9%, transparent);
  }
  .drawing g.fault rect.hit {
    fill: color-mix(in srgb, var(--c) 16%, transparent);
  }
  .drawing g.fault line {
    stroke: var(--c);
    stroke-width: 1.5;
  }
  .drawing g.fault line.end {
    stroke-dasharray: 3 3;
  }
  .drawing .break .cut {
    fill: var(--card);
    stroke: none;
  }
  .drawing .break path {
    fill: none;
    stroke: var(--ink-3);
  }

  .drawing .item,
  .drawing .arrow {
    cursor: help;
    outline: none;
  }
  .drawing .item rect {
    fill: var(--c);
    stroke: var(--c);
    stroke-width: 1.25;
  }
  .drawing .item.open rect {
    stroke-dasharray: 4 3;
  }
  .drawing .item.operation.open rect {
    fill: color-mix(in srgb, var(--c) 14%, var(--card));
  }
  .drawing .item.impossible {
    --c: var(--bad);
  }
  .drawing .cross {
    stroke: var(--card);
    stroke-width: 1.8;
    stroke-linecap: round;
  }
  .drawing .item.role rect {
    fill: color-mix(in srgb, var(--ink) 4%, transparent);
    stroke: var(--line);
    stroke-dasharray: none;
  }
  .drawing .item.leads rect {
    fill: color-mix(in srgb, var(--ink) 16%, transparent);
    stroke: var(--ink-3);
    stroke-dasharray: none;
  }
  .drawing .item.down rect {
    fill: none;
    stroke: var(--ink-3);
    stroke-dasharray: 2 3;
  }
  .drawing .item.pending {
    opacity: 0.25;
  }
  .drawing .item:focus-visible rect,
  .drawing .item.highlighted rect {
    stroke: var(--focus);
    stroke-width: 3;
    stroke-dasharray: none;
  }
  .drawing .arrow .hit {
    fill: none;
    stroke: transparent;
    stroke-width: 14;
  }
  .drawing .arrow .line {
    fill: none;
    stroke: var(--ink);
    stroke-width: 1.5;
  }
  .drawing .arrow.from .line {
    stroke-dasharray: 3 4;
  }
  .drawing .arrow .tip {
    fill: var(--ink);
  }
  .drawing .arrow rect {
    fill: var(--card);
    stroke: var(--line);
  }
  .drawing .arrow circle {
    fill: var(--card);
    stroke: var(--ink);
  }
  .drawing .arrow.in-cycle :is(.line, circle) {
    stroke: var(--bad);
    stroke-width: 2;
  }
  .drawing .arrow.inferred .line {
    stroke-dasharray: 6 4;
  }
  .drawing .arrow.in-cycle .tip {
    fill: var(--bad);
  }
  .drawing .arrow:is(:hover, :focus, .highlighted) :is(.line, rect, circle) {
    stroke: var(--focus);
    stroke-width: 2.25;
  }
  .drawing .arrow:is(:hover, :focus, .highlighted) .tip {
    fill: var(--focus);
  }

  .order-figure .drawing {
    overflow-x: auto;
  }
  .order-figure .drawing svg {
    width: auto;
  }
  /* On a narrow screen the picture scrolls, because its labels would become too small. */
  @media print, (min-width: 1100px) {
    .order-figure .scaled svg {
      max-width: 100%;
    }
  }
  .order-figure .box rect {
    fill: color-mix(in srgb, var(--c) 14%, var(--card));
  }
  .order-figure .drawing text {
    stroke: none;
  }
  .order-figure .badge {
    font-weight: 700;
  }
  .order-figure figcaption {
    padding: 0 28px 12px;
    font-size: 12.5px;
    color: var(--ink-2);
  }
`;
