import type { RunOperations } from '../../../operations/run-operations.ts';
import { duration } from '../../../wording.ts';
import { leadersAt } from './leaders-at.ts';
import { displayOutcome } from './outcome.ts';

/** Describes an operation in full, including the details that do not fit in its row. */
export function describeOperation({ operations, leaders, faults }: RunOperations, index: number): string {
  const { invoked, latency, process, key, node, text, error } = operations;
  const time = invoked[index] as number;
  const took = latency[index] as number;
  const nodeName = node.names[node.index[index] as number] as string;
  const on = key.names[key.index[index] as number] as string;
  const leader = leadersAt(leaders, time).find((one) => one.node === nodeName);
  const term = leader?.term == null ? '' : ` in term ${leader.term}`;
  const reason = error(index);
  const active = faults.filter(({ from, to }) => from <= time && time < (to ?? Infinity)).map(({ name }) => name);
  return [
    `process ${process[index]}`,
    ...(nodeName === '' ? [] : [leader === undefined ? nodeName : `${nodeName}, ${leader.role}${term}`]),
    ...(on === '' ? [] : [`key ${on}`]),
    text(index),
    `invoked at ${time.toFixed(4)} s`,
    took === Infinity ? 'no response' : duration(took * 1e9),
    `${displayOutcome(operations, index).label}${reason === '' ? '' : `: ${reason}`}`,
    ...(active.length === 0 ? [] : [`during ${active.join(' and ')}`]),
  ].join(' · ');
}
