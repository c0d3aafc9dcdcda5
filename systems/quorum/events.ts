/** How a node puts into words what it holds and answers, for the people who read its log. */
import { pluralize } from '../../src/core/format.ts';
import type { NodeId } from '../../src/core/ids.ts';
import { brief } from '../../src/core/json.ts';
import type { Version } from './dialect.ts';
import type { Stamp } from './stamps.ts';

/** What a node knows when it starts again. */
export const recovery = (keyCount: number, hintCount: number): string =>
  `goes on with a version of ${pluralize(keyCount, 'key')} and ${pluralize(hintCount, 'hint')} for others`;

export const stampText = ({ counter, id }: Stamp): string => `stamp ${counter} ${id}`;

export const versionText = ({ key, value, stamp }: Version): string => `${key} = ${brief(value)}, ${stampText(stamp)}`;

export const replacement = (version: Version, before: Version | null): string =>
  `stores ${versionText(version)}${before === null ? '' : `, instead of ${brief(before.value)}, ${stampText(before.stamp)}`}`;

/** `asked`: whose versions were compared. */
export const answerToRead = (key: string, version: Version | null, asked: Iterable<NodeId>): string =>
  `answers a read of ${key} with ${version === null ? 'nothing' : `${brief(version.value)}, ${stampText(version.stamp)}`}, the newest of ${[...asked].join(' ')}`;
