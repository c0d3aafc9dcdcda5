/**
 * The node program of `npm run bench:programs`. It floods each broadcast along the topology, without retransmission.
 * With a number as its argument, it also keeps that many messages circling around the cluster.
 */
interface Body {
  readonly type: string;
  readonly msg_id?: number;
  readonly node_ids?: readonly string[];
  readonly topology?: { readonly [node: string]: readonly string[] };
  readonly message?: number;
  readonly echo?: unknown;
}

interface Message {
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}

const seen = new Set<number | undefined>();
let unsent = Number(process.argv[2] ?? 0);
let neighbours: readonly string[] = [];
let successor = '';
let output = '';

function handle({ src, dest: self, body }: Message): void {
  const send = (dest: string, sent: object): void => {
    output += `${JSON.stringify({ src: self, dest, body: sent })}\n`;
  };
  const { type, msg_id: id, node_ids: nodes = [], topology, message, echo } = body;
  if (type === 'relay') return send(successor, body);
  if (type === 'init') successor = nodes[(nodes.indexOf(self) + 1) % nodes.length] ?? self;
  if (type === 'topology') neighbours = topology?.[self] ?? [];
  if (type === 'echo') for (; unsent > 0; unsent--) send(successor, { type: 'relay', message: unsent });
  if (type === 'broadcast' && !seen.has(message)) {
    seen.add(message);
    for (const neighbour of neighbours) if (neighbour !== src) send(neighbour, { type, message });
  }
  if (id !== undefined)
    send(src, { type: `${type}_ok`, in_reply_to: id, echo, messages: type === 'read' ? [...seen] : undefined });
}

let partial = '';
process.stdin.setEncoding('utf8').on('data', (chunk: string) => {
  const lines = `${partial}${chunk}`.split('\n');
  partial = lines.pop() ?? '';
  for (const line of lines) handle(JSON.parse(line) as Message);
  process.stdout.write(output);
  output = '';
});
