/**
 * The contents of an incident drawing, computed when the page is written. The page script (client/drawing/) lays it out
 * for the current width. All times are in seconds since the start of the run.
 */
export interface Scene {
  /** The label for screen readers. */
  readonly title: string;
  readonly lanes: readonly Lane[];
  readonly faults: readonly FaultBand[];
  readonly arrows: readonly Arrow[];
  /** Intervals with nothing to draw, where the time axis has a break. */
  readonly quiet: readonly Span[];
  /** Set if the times are only positions in the order of events. The axis then has no labels. */
  readonly isUntimed?: true;
}

export interface Span {
  readonly from: number;
  readonly to: number;
}

export interface Lane {
  /** Node lanes are drawn with less height than operation lanes. */
  readonly kind: 'operations' | 'node';
  readonly name: string;
  /** Drawn in place of the name. Set for the node of a Compose service. */
  readonly title?: string;
  /** Whether this is the lane of an offending node. */
  readonly offending: boolean;
  readonly subtitle: string;
  readonly items: readonly Item[];
}

export interface Item extends Span {
  /**
   * How the item is drawn. `impossible` is the violation, and `operation` an operation that
   * the counterexample needs. A node has a `role`, is the leader (`leads`), or is `down`.
   */
  readonly look: 'impossible' | 'operation' | 'role' | 'leads' | 'down';
  /** The operation id, or null if the item is not an operation. */
  readonly operation: number | null;
  /** Whether the item extends past the drawing: an indeterminate operation, or a role that the node still holds. */
  readonly open: boolean;
  /** The CSS class of the operation type. */
  readonly colour: string;
  readonly label: string;
  /** The outcome, or the steps of a transaction. Appended to the label if there is space. */
  readonly note: string;
  /** The tooltip. The first line is its title. */
  readonly lines: readonly string[];
}

export interface FaultBand extends Span {
  readonly colour: string;
  readonly label: string;
  /** Whether the fault starts within the drawing. Likewise, `ends` is whether it ends within the drawing. */
  readonly starts: boolean;
  readonly ends: boolean;
  /** The lane names of the affected nodes, and when the fault affected each. A span may extend past the band. */
  readonly nodes: readonly (Span & { readonly name: string })[];
}

/** An ordering constraint between two operations. */
export interface Arrow {
  readonly before: number;
  readonly after: number;
  readonly rule: string;
  /** `before` or `read by`, or the kind of a cycle's edge, such as `rw` or `real time`. */
  readonly label: string;
  readonly why: string;
}
