/** The lines that a host writes into the log of its node: what the machine names, and its role when that has changed. */
import type { Inspection } from '../core/inspection.ts';
import { formatEvent, formatRole } from '../core/log-lines.ts';

export class EventLog {
  readonly #write: (text: string) => void;
  #role = '';

  constructor(write: (text: string) => void) {
    this.#write = write;
  }

  /** `scope`: the child machine that names the event; null: the machine itself. */
  event(scope: string | null, text: string): void {
    this.#write(formatEvent(`${scope === null ? '' : `${scope}: `}${text}`));
  }

  /** Called after every step. */
  role(inspection: Inspection): void {
    const role = formatRole(inspection);
    if (role !== this.#role) this.#write(role);
    this.#role = role;
  }
}
