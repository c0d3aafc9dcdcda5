import type { Random } from '../core/random.ts';
import type { NemesisVariant } from './nemesis.ts';

/**
 * Deals variants in rounds. This guarantees that every variant is used, which independent random choices would not. A
 * round consists of the favoured variants in random order, followed by all variants in random order. A variant that
 * cannot be planned now stays at the front.
 */
export class VariantBag {
  readonly #variants: readonly NemesisVariant[];
  readonly #random: Random;
  #round: NemesisVariant[] = [];

  constructor(variants: readonly NemesisVariant[], random: Random) {
    this.#variants = variants;
    this.#random = random;
  }

  /** Returns the first result that is not null, in the order of the round, or null if no variant has one. */
  deal<T>(
    plan: (variant: NemesisVariant) => T | null,
  ): { readonly variant: NemesisVariant; readonly planned: T } | null {
    return this.#takeFirst(plan) ?? (this.#refill(), this.#takeFirst(plan));
  }

  #takeFirst<T>(plan: (variant: NemesisVariant) => T | null): { variant: NemesisVariant; planned: T } | null {
    const refused = new Set<NemesisVariant>();
    for (const [index, variant] of this.#round.entries()) {
      if (refused.has(variant)) continue;
      const planned = plan(variant);
      if (planned !== null) {
        this.#round.splice(index, 1);
        return { variant, planned };
      }
      refused.add(variant);
    }
    return null;
  }

  /** Starts a new round. Variants that are left could not be planned; each of them keeps one turn at the front. */
  #refill(): void {
    const favoured = this.#variants.filter((variant) => variant.favoured === true);
    const fresh = [...this.#random.shuffle(favoured), ...this.#random.shuffle(this.#variants)];
    this.#round = [...new Set(this.#round), ...fresh];
  }
}
