/** Checks a file again with each rereading of its ignored fields. */
import { isTransaction } from '../formats/transaction-values.ts';
import type { FileAnalysis } from './file-options.ts';
import { type Rereading, findFieldDoubt } from './rereadings.ts';
import { type Rewrite, indeterminate } from './variants.ts';
import { readWrittenFile } from './written-file.ts';

/** The time for each rereading in milliseconds, besides twice the time of the first check. */
const minRecheckTime = 10_000;

/** Like `findFieldDoubt`, for a file. `passes` checks the file again with a rewrite, within a budget. */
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
