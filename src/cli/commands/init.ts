/** `harness init`: creates a commented configuration and a small example store. */
import { copyFileSync, existsSync } from 'node:fs';
import { UsageError } from '../../core/errors.ts';
import { programName } from '../program.ts';
import type { Terminal } from '../terminal.ts';

const configuration = 'harness.config.mjs';
const store = 'store.mjs';

const examples = {
  [configuration]: new URL('../../../../examples/harness.config.mjs', import.meta.url),
  [store]: new URL('../../../../examples/store.mjs', import.meta.url),
};

const copyExample = (file: keyof typeof examples): void => copyFileSync(examples[file], file);

export async function initCommand(terminal: Terminal): Promise<number> {
  if (existsSync(configuration))
    throw new UsageError(`${configuration} already exists and was not changed. Run harness init in another folder.`);
  copyExample(configuration);
  if (existsSync(store)) {
    terminal.print(
      `Wrote ${configuration}. Your ${store} was not changed; adapt command and client in ${configuration} to it.`,
    );
    return 0;
  }
  copyExample(store);
  const program = programName();
  terminal.print(
    [
      `Wrote ${configuration} and a small example store, ${store}. Try:`,
      '',
      `  ${program} test                   check that it is linearizable`,
      `  ${program} test --nemesis pause   check it while nodes are paused`,
      `  ${program} test --nemesis kill    see it fail, because the example keeps its data in memory`,
      '',
      `Then describe your own store in ${configuration}.`,
    ].join('\n'),
  );
  return 0;
}
