/**
 * Lays out the picture of a violation that ignores real time, in pixels. Each process has a row, and its operations are
 * boxes in its own order. Arrows run only in the channels between rows, in the gutters between columns, and through
 * empty cells, so they never cross a label.
 */

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** An operation, with its row and column, and the width that its label needs. */
export interface Cell {
  readonly row: number;
  readonly column: number;
  readonly width: number;
}

export interface OrderLayout {
  readonly width: number;
  readonly height: number;
  /** The y coordinate of the middle of each row. */
  readonly rows: readonly number[];
  /** The left edge and the width of each column. */
  readonly columns: readonly { readonly left: number; readonly width: number }[];
  /** The corners of each arrow from its start to its tip, and the center of its number. */
  readonly arrows: readonly { readonly points: readonly Point[]; readonly badge: Point }[];
}

export const boxHeight = 30;
export const badgeRadius = 9;
/** The distance between parallel arrows. It leaves room for a number on each. */
const pitch = 22;
const minGutter = 52;
const minChannel = 44;

/** A strip that holds parallel segments, each on a track of its own. */
class Strip {
  tracks = 0;
  start = 0;
  size = 0;

  /** Reserves a track. The result gives the track's coordinate, once the strip has been placed. */
  reserve(): () => number {
    const track = this.tracks++;
    return () => this.start + this.size / 2 + (track - (this.tracks - 1) / 2) * pitch;
  }

  /** Places the strip at `start`, and returns its end. */
  place(start: number, minSize: number): number {
    this.start = start;
    this.size = Math.max(minSize, (this.tracks + 1) * pitch);
    return start + this.size;
  }
}

const createStrips = (length: number): Strip[] => Array.from({ length }, () => new Strip());

class Grid {
  readonly #cells: readonly Cell[];
  readonly columns: readonly Strip[];
  /** The gutter to the left of each column. */
  readonly #gutters: readonly Strip[];
  /** The channel above each row, and one more below the last row. */
  readonly #channels: readonly Strip[];

  constructor(cells: readonly Cell[]) {
    const columns = Math.max(...cells.map(({ column }) => column)) + 1;
    this.#cells = cells;
    this.columns = createStrips(columns);
    this.#gutters = createStrips(columns);
    this.#channels = createStrips(Math.max(...cells.map(({ row }) => row)) + 2);
  }

  /** Reserves the tracks for an arrow. The result gives its corners, once the grid has been placed. */
  route(from: Cell, to: Cell): () => Point[] {
    if (from.row === to.row && from.column < to.column && this.#isFreeBetween(from, to, 'row')) {
      const start = this.columns[from.column]!;
      const y = (): number => this.middle(from.row);
      return () => [
        { x: start.start + start.size, y: y() },
        { x: this.columns[to.column]!.start, y: y() },
      ];
    }
    // An arrow leaves and enters on the sides that face each other, or at the top if both boxes are in one row.
    const firstChannel = to.row > from.row ? from.row + 1 : from.row;
    const lastChannel = to.row < from.row ? to.row + 1 : to.row;
    const startY = (): number => this.#edge(from.row, firstChannel);
    const endY = (): number => this.#edge(to.row, lastChannel);
    const startX = this.columns[from.column]!.reserve();
    const isStartFree = this.#isFreeBetween(from, { ...to, column: from.column }, 'column');
    if (from.column === to.column && isStartFree) return () => toCorners([startX], [startY, endY]);
    const endX = this.columns[to.column]!.reserve();
    const cross = (channel: number): (() => number) => this.#channels[channel]!.reserve();
    if (isStartFree) return bind([startX, endX], [startY, cross(lastChannel), endY]);
    if (this.#isFreeBetween({ ...from, column: to.column }, to, 'column'))
      return bind([startX, endX], [startY, cross(firstChannel), endY]);
    const gutter = this.#gutters[Math.max(from.column, to.column)]!.reserve();
    return bind([startX, gutter, endX], [startY, cross(firstChannel), cross(lastChannel), endY]);
  }

  /** Whether no box lies between two cells of the same row or column. */
  #isFreeBetween(one: Cell, other: Cell, along: 'row' | 'column'): boolean {
    const across = along === 'row' ? 'column' : 'row';
    const low = Math.min(one[across], other[across]);
    const high = Math.max(one[across], other[across]);
    return !this.#cells.some((cell) => cell[along] === one[along] && cell[across] > low && cell[across] < high);
  }

  /** Places all strips, starting at the x coordinate `left`. Returns the corner at the bottom right. */
  place(left: number): Point {
    let x = left;
    for (const [number, column] of this.columns.entries()) {
      const widths = this.#cells.filter((cell) => cell.column === number).map(({ width }) => width);
      x = this.#gutters[number]!.place(x, number === 0 ? 0 : minGutter);
      x = column.place(x, Math.max(...widths));
    }
    let y = -boxHeight;
    for (const [number, channel] of this.#channels.entries()) {
      const isOuter = number === 0 || number === this.#channels.length - 1;
      y = channel.place(y + boxHeight, isOuter ? 0 : minChannel);
    }
    return { x, y };
  }

  middle(row: number): number {
    return this.#channels[row + 1]!.start - boxHeight / 2;
  }

  /** Returns the y coordinate of the edge of a row's boxes that faces a channel next to that row. */
  #edge(row: number, channel: number): number {
    return this.middle(row) + (channel > row ? boxHeight : -boxHeight) / 2;
  }
}

type Coordinates = readonly (() => number)[];

/** Returns the corners of a path that starts vertically, and then turns at each further coordinate. */
const toCorners = (xs: Coordinates, ys: Coordinates): Point[] =>
  xs.flatMap((x, index) => [
    { x: x(), y: ys[index]!() },
    { x: x(), y: ys[index + 1]!() },
  ]);

const bind = (xs: Coordinates, ys: Coordinates) => (): Point[] => toCorners(xs, ys);

/** `left` is the width of the rows' names. Each arrow leads from one of the cells to another. */
export function layOutOrder(
  cells: readonly Cell[],
  arrows: readonly (readonly [from: Cell, to: Cell])[],
  left: number,
): OrderLayout {
  const grid = new Grid(cells);
  const routes = arrows.map(([from, to]) => grid.route(from, to));
  const corner = grid.place(left);
  const paths = routes.map((route) => route());
  const badges: Point[] = [];
  for (const path of paths) badges.push(placeBadge(path, paths, badges));
  return {
    width: corner.x + pitch,
    height: corner.y,
    rows: Array.from({ length: Math.max(...cells.map(({ row }) => row)) + 1 }, (_, row) => grid.middle(row)),
    columns: grid.columns.map(({ start, size }) => ({ left: start, width: size })),
    arrows: paths.map((points, index) => ({ points, badge: badges[index]! })),
  };
}

const listSegments = (path: readonly Point[]): (readonly [Point, Point])[] =>
  path.slice(1).map((end, index) => [path[index]!, end]);

const distance = (one: Point, other: Point): number => Math.hypot(one.x - other.x, one.y - other.y);

const clamp = (value: number, one: number, other: number): number =>
  Math.max(Math.min(one, other), Math.min(value, Math.max(one, other)));

/** Returns the distance from a point to a horizontal or vertical segment. */
const distanceToSegment = (point: Point, [start, end]: readonly [Point, Point]): number =>
  distance(point, { x: clamp(point.x, start.x, end.x), y: clamp(point.y, start.y, end.y) });

/** The positions to try for a number, as fractions of a segment. */
const fractions = [0.5, 0.35, 0.65, 0.2, 0.8, 0.1, 0.9, 0, 1];

/** Returns a point on an arrow that is clear of its ends, and of all other arrows and numbers, or as clear as possible. */
function placeBadge(path: readonly Point[], all: readonly (readonly Point[])[], taken: readonly Point[]): Point {
  const others = all.filter((other) => other !== path).flatMap(listSegments);
  const candidates = listSegments(path)
    .toSorted((one, other) => distance(...other) - distance(...one))
    .flatMap(([start, end]) =>
      fractions.map((fraction) => ({
        x: start.x + (end.x - start.x) * fraction,
        y: start.y + (end.y - start.y) * fraction,
      })),
    );
  const clearance = (point: Point): number =>
    Math.min(
      badgeRadius + 4,
      distance(point, path[0]!),
      distance(point, path.at(-1)!) - 4,
      ...others.map((segment) => distanceToSegment(point, segment)),
      ...taken.map((badge) => distance(point, badge) - badgeRadius),
    );
  return candidates.reduce((best, point) => (clearance(point) > clearance(best) ? point : best));
}
