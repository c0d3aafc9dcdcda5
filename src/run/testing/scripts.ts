/** Builders for small scripts. Times are in nanoseconds. */
import { nodeId } from '../../core/ids.ts';
import type { Json } from '../../core/json.ts';
import { instant } from '../../core/time.ts';
import { type Fault, affectedNodes } from '../../environments/faults.ts';
import type { CallAction, HealAction, InjectAction, Script } from '../plan/script.ts';

export const scriptOf = (fields: Partial<Script> = {}): Script => ({
  seed: 1,
  quickChecks: false,
  actions: [],
  end: { at: instant(1000) },
  ending: { kind: 'stop' },
  disturbances: [],
  draws: {},
  ...fields,
});

export const call = (
  at: number,
  f: string,
  value: Json = null,
  { client = 0, key = 'k1' }: { readonly client?: number; readonly key?: string } = {},
): CallAction => ({
  at: instant(at),
  type: 'call',
  client,
  f,
  key,
  value,
});

export function inject(at: number, id: number, fault: Fault): InjectAction {
  const nodes = [...new Set(affectedNodes(fault))];
  const description = { nemesis: fault.kind, variant: 'scripted', targets: nodes.join(' '), nodes };
  return { at: instant(at), type: 'inject', id, ...description, fault };
}

export const heal = (at: number, id: number): HealAction => ({ at: instant(at), type: 'heal', id });

export const kill = (...nodes: readonly string[]): Fault => ({ kind: 'kill', nodes: nodes.map(nodeId) });

/** Each link is given as `n1>n2`. */
export const partition = (...links: readonly string[]): Fault => ({
  kind: 'partition',
  cut: links.map((link) => {
    const [from = '', to = ''] = link.split('>');
    return [nodeId(from), nodeId(to)];
  }),
});
