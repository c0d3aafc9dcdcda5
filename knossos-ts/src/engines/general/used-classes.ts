/**
 * Records how many operations a linearization has used from each class of indeterminate operations. A linearization
 * typically uses few of the classes, so the counts are stored as a short list of (class, count) pairs, sorted by class.
 * Lists are interned, so equal lists are identified by the same number.
 */
export class UsedClasses {
  readonly #lists: (readonly number[])[] = [[]];
  readonly #numbers = new Map<string, number>([['', 0]]);
  readonly #next = new Map<number, number>();
  readonly #classes: number;

  constructor(classes: number) {
    this.#classes = classes;
  }

  get bytes(): number {
    return this.#lists.length * 150;
  }

  /** The length of the list, which is the cost of inspecting it. */
  length(used: number): number {
    return (this.#lists[used] as readonly number[]).length;
  }

  times(used: number, kind: number): number {
    const list = this.#lists[used] as readonly number[];
    for (let at = 0; at < list.length; at += 2) if (list[at] === kind) return list[at + 1] as number;
    return 0;
  }

  /** Returns the number of the list that equals `used`, except that the count of class `kind` is one higher. */
  with(used: number, kind: number): number {
    const cacheKey = used * this.#classes + kind;
    const known = this.#next.get(cacheKey);
    if (known !== undefined) return known;
    const more = useOnce(this.#lists[used] as readonly number[], kind);
    const name = more.join(' ');
    const number = this.#numbers.get(name) ?? this.#lists.push(more) - 1;
    this.#numbers.set(name, number);
    this.#next.set(cacheKey, number);
    return number;
  }

  /** Whether, for every class, the count in `one` is at most the count in `other`. */
  atMost(one: number, other: number): boolean {
    if (one === other || one === 0) return true;
    const few = this.#lists[one] as readonly number[];
    const many = this.#lists[other] as readonly number[];
    let at = 0;
    for (let index = 0; index < few.length; index += 2) {
      const kind = few[index] as number;
      while (at < many.length && (many[at] as number) < kind) at += 2;
      if (at >= many.length || many[at] !== kind || (many[at + 1] as number) < (few[index + 1] as number)) return false;
    }
    return true;
  }
}

function useOnce(used: readonly number[], kind: number): readonly number[] {
  const more: number[] = [];
  let placed = false;
  for (let index = 0; index < used.length; index += 2) {
    const other = used[index] as number;
    if (!placed && other >= kind) {
      more.push(kind, other === kind ? (used[index + 1] as number) + 1 : 1);
      placed = true;
    }
    if (other !== kind) more.push(other, used[index + 1] as number);
  }
  if (!placed) more.push(kind, 1);
  return more;
}
