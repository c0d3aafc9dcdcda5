/**
 * Returns a read-only array whose elements are created on each access, so that a history of many millions of events can
 * be passed to code that expects an array.
 */
export function lazyArray<T>(length: number, at: (index: number) => T, all: () => Iterator<T>): readonly T[] {
  /** Returns the array index that a property name denotes, or -1 for methods and other properties. */
  const toIndex = (name: string | symbol): number => {
    const index = typeof name === 'string' && name !== '' ? Number(name) : -1;
    return Number.isInteger(index) && index >= 0 && index < length ? index : -1;
  };
  return new Proxy<T[]>([], {
    get(target, name) {
      if (name === 'length') return length;
      if (name === Symbol.iterator) return all;
      const index = toIndex(name);
      return index < 0 ? Reflect.get(target, name) : at(index);
    },
    has: (target, name) => toIndex(name) >= 0 || Reflect.has(target, name),
    getOwnPropertyDescriptor(target, name) {
      const index = toIndex(name);
      if (index < 0) return Reflect.getOwnPropertyDescriptor(target, name);
      return { value: at(index), enumerable: true, configurable: true };
    },
    ownKeys: () => [...Array.from({ length }, (_, index) => String(index)), 'length'],
    set: () => false,
    defineProperty: () => false,
    deleteProperty: () => false,
  });
}
