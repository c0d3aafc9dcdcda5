/** `harness init`: creates a configuration for the store in this folder, or else for a small example store. */
import { copyFileSync, lstatSync, writeFileSync } from 'node:fs';
import { UsageError } from '../../core/errors.ts';
import { defaultConfigFiles } from '../../run/plan/plan.ts';
import { programName } from '../../campaigns/installation.ts';
import type { Terminal } from '../../frontend/terminal.ts';
import { type Draft, draftStore, renderDraft } from './init-draft.ts';

const configuration = 'harness.config.mjs';
const store = 'store.mjs';

const examples = {
  [configuration]: new URL('../../../../examples/harness.config.mjs', import.meta.url),
  [store]: new URL('../../../../examples/store.mjs', import.meta.url),
};

const copyExample = (file: keyof typeof examples): void => copyFileSync(examples[file], file);

/** A dangling link counts too, because writing to it would create its target. */
const exists = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false }) !== undefined;

export async function initCommand(terminal: Terminal): Promise<number> {
  const existing = defaultConfigFiles.find(exists);
  if (existing !== undefined)
    throw new UsageError(`${existing} already exists and was not changed. Run harness init in another folder.`);
  const draft = await draftStore();
  terminal.print(draft === null ? writeExample() : writeDraft(draft));
  return 0;
}

function writeDraft(draft: Draft): string {
  writeFileSync(configuration, renderDraft(draft), { flag: 'wx' });
  return [
    ...draft.findings,
    '',
    `Wrote ${configuration}. Fill in these fields, which are marked with todo():`,
    '',
    ...draft.fields.flatMap((field) => ('hint' in field ? `  ${field.name.padEnd(13)}${field.hint}` : [])),
    '',
    `Then run: ${programName()} test --nemesis partition,kill`,
  ].join('\n');
}

function writeExample(): string {
  copyExample(configuration);
  if (exists(store))
    return `Wrote ${configuration}. Your ${store} was not changed; adapt command and client in ${configuration} to it.`;
  copyExample(store);
  const program = programName();
  return [
    `Wrote ${configuration} and a small example store, ${store}. Try:`,
    '',
    `  ${program} test                   check that it is linearizable`,
    `  ${program} test --nemesis pause   check it while nodes are paused`,
    `  ${program} test --nemesis kill    see it fail, because the example keeps its data in memory`,
    '',
    `Then describe your own store in ${configuration}.`,
  ].join('\n');
}
