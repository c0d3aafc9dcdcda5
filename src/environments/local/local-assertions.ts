/** Collects the assertions of local processes, in a temporary folder that no disk fault affects. */
import { randomUUID } from 'node:crypto';
import { chmodSync, existsSync, mkdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { milliseconds } from '../../core/time.ts';
import { AssertionFiles } from '../assertions/assertion-files.ts';
import type { AssertionLog } from '../assertions/assertion-log.ts';
import { assertionVariables, nativeLibrary } from '../assertions/assertion-output.ts';
import type { Janitor } from '../janitor/janitor.ts';
import { makeTemporary } from '../os/temporary-folder.ts';

export class LocalAssertions {
  readonly #log: AssertionLog;
  readonly #root = makeTemporary(resolve(tmpdir()), 'harness-assertions-');
  /** Other users can enter both folders, but cannot list the outer one, so they need to be told this name. */
  readonly #folder = join(this.#root, randomUUID());
  readonly #files = new AssertionFiles();

  constructor(log: AssertionLog, janitor: Pick<Janitor, 'register'>) {
    this.#log = log;
    janitor.register(this.#root, { kind: 'path', path: this.#root });
    mkdirSync(this.#folder);
    for (const folder of [this.#root, this.#folder]) chmodSync(folder, 0o711);
  }

  /** Returns the environment variables for the next incarnation of the node. */
  open(node: string): { readonly [name: string]: string } {
    const folder = join(this.#folder, encodeURIComponent(node));
    if (existsSync(nativeLibrary)) this.#log.foundNativeLibrary(node);
    this.#files.follow(folder, (text, ageMs) => this.#log.add(node, Buffer.from(text), milliseconds(ageMs)));
    return assertionVariables(folder);
  }

  /** Reads the last lines. */
  finish(): void {
    this.#files.finish();
  }

  close(): void {
    this.finish();
    rmSync(this.#root, { recursive: true, force: true });
  }
}
