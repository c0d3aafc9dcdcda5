/** Checks a file again under other interpretations of its ignored fields (see `Rereading`). */
import { isTransaction } from '../formats/transaction-values.ts';
import type { FileAnalysis } from './file-options.ts';
import { type Rereading, findFieldDoubt } from './rereadings.ts';
import { type Rewrite, indeterminate } from './variants.ts';
import { readWrittenFile } from './written-file.ts';

/** The time limit of each repeated check is this many milliseconds plus twice the duration of the first check. */
const minRecheckTime = 10_000;

/**
 * Returns why the violation in a file is uncertain, or undefined if no ignored field explains it. `passes` must check
 * the file again with the given rewrite and time limit, and return whether the history is valid.
 */
export async function findFileDoubt(
  path: string,
  { format, ignoredFields, milliseconds }: Pick<FileAnalysis, 'format' | 'ignoredFields' | 'milliseconds'>,
  passes: (createRewrite: () => Rewrite, milliseconds: number) => Promise<boolean>,
): Promise<string | undefined> {
  if (ignoredFields === undefined) return undefined;
  const { events } = await readWrittenFile(path, { format });
  return findFieldDoubt(events, ignoredFields, (rereading) =>
    passes(() => toRewrite(rereading), 2 * milliseconds + minRecheckTime),
  );
}

function toRewrite({ role, follow }: Rereading): Rewrite {
  const read = follow();
  if (role === 'outcome') return indeterminate((event) => read(event) === true);
  return (event) => {
    const [part, { key, value }] = [read(event), event];
    if (event.f !== 'txn') return { ...event, key: [key, part] };
    const parts = isTransaction(value)
      ? value.map(([f = null, own = null, ...rest]) => [f, [own, part], ...rest])
      : value;
    return { ...event, value: parts };
  };
}
