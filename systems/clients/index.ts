/** The registry of built-in clients, by their `--client` names. Each loads its library on first use. */
import { postgres } from './postgres/postgres.ts';

export const clients: {
  readonly postgres: typeof postgres;
} = { postgres };
