/** Routes arrows between operations through the free space above the target lane, avoiding all labels. */
import type { Arrow } from '../../incidents/scene.ts';
import type { Box, Occupied } from './occupied.ts';
import type { PlacedArrow, PlacedBar, PlacedLane } from './picture.ts';
import type { Labels } from './texts.ts';

const radius = 8;
/** The offsets from the top of a lane at which an arrow may run, in order of preference. */
const tracks = [10, 4, 16, 7, 13, 1, 19] as const;

export function routeArrows(
  arrows: readonly Arrow[],
  bars: readonly PlacedBar[],
  lanes: readonly PlacedLane[],
  occupied: Occupied,
  texts: Labels,
): readonly PlacedArrow[] {
  const ends = new Map<number, number>();
  return arrows.flatMap((arrow) => {
    const [from, to] = [arrow.before, arrow.after].map((id) => bars.find(({ item }) => item.operation === id));
    const lane = lanes.find(({ barTop }) => barTop === to?.top);
    if (from === undefined || to === undefined || lane === undefined) return [];
    const incoming = ends.get(arrow.after) ?? 0;
    ends.set(arrow.after, incoming + 1);
    const startX = Math.max(from.left + 3, from.right - 5);
    const endX = Math.min(to.right - 3, to.left + 5 + 7 * incoming);
    const [low, high] = startX < endX ? [startX, endX] : [endX, startX];
    const { y, badge } = findTrack(low, high, lane.top, occupied);
    occupied.take({ left: low, right: high, top: y - 1, bottom: y + 1 });
    if (badge !== null) {
      occupied.take(badgeBox(badge, y));
      const left = badge + radius + 4;
      texts.placeWhole(arrow.gap, 'more', '', [{ x: left, y: y - 5.5, maxWidth: high - left - 2 }]);
    }
    const startY = from.top >= to.top ? from.top : from.top + from.height;
    return [
      {
        arrow,
        path: roundedPath(startX, startY, y, endX, to.top - 6),
        tip: `M${endX} ${to.top - 1}l-4-7h8z`,
        badge: badge === null ? null : ([badge, y] as const),
      },
    ];
  });
}

const badgeBox = (x: number, y: number): Box => ({
  left: x - radius,
  right: x + radius,
  top: y - radius,
  bottom: y + radius,
});

/** Finds a free y for an arrow and a free x for its number. `badge` is null if the number fits nowhere. */
function findTrack(
  low: number,
  high: number,
  top: number,
  occupied: Occupied,
): { readonly y: number; readonly badge: number | null } {
  const free = tracks
    .map((track) => top + track)
    .filter((y) => occupied.isFree({ left: low, right: high, top: y - 1, bottom: y + 1 }));
  const candidates = [0.5, 0.3, 0.7, 0.15, 0.85, 0, 1].map((fraction) => low + (high - low) * fraction);
  for (const y of free) {
    const badge = candidates.find((x) => occupied.isFree(badgeBox(x, y)));
    if (badge !== undefined) return { y, badge };
  }
  return { y: free[0] ?? top + tracks[0], badge: null };
}

/** Returns an SVG path that runs vertically, horizontally and then down, with rounded corners. */
function roundedPath(x1: number, y1: number, turn: number, x2: number, y2: number): string {
  const side = x2 > x1 ? 1 : -1;
  const r = Math.min(6, Math.abs(x2 - x1) / 2, Math.abs(turn - y1) / 2, Math.abs(y2 - turn) / 2);
  const one = turn > y1 ? -r : r;
  return `M${x1} ${y1}V${turn + one}Q${x1} ${turn} ${x1 + side * r} ${turn}H${x2 - side * r}Q${x2} ${turn} ${x2} ${turn + r}V${y2}`;
}
