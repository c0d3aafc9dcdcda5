/** A rectangle in pixels. */
export interface Box {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
}

const minDistance = 2;

/** Tracks the occupied areas of a drawing, to avoid overlaps. */
export class Occupied {
  readonly #boxes: Box[] = [];

  isFree({ left, top, right, bottom }: Box): boolean {
    return !this.#boxes.some(
      (box) => box.left < right + minDistance && left < box.right + minDistance && box.top < bottom && top < box.bottom,
    );
  }

  take(box: Box): void {
    this.#boxes.push(box);
  }
}
