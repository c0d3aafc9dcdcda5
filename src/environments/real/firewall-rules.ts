/**
 * Drops incoming packets with iptables rules in a dedicated chain.
 *
 * To cut the link from A to B, B drops the packets from A to its peer ports. The connection that B opened to A still
 * receives its acknowledgments, so the link from B to A is unaffected. Established connections are cut too. If no ports
 * are given, B drops all packets from A, regardless of protocol or connection.
 */
import { runTool } from './run-tool.ts';

const chain = 'HARNESS';
/** `--wait` waits for other programs that are changing rules. */
const restore = ['--noflush', '--wait'];

/**
 * The variants of iptables to try, because a kernel may support only one of them. `iptables-legacy` needs more
 * privileges than NET_ADMIN.
 */
const flavours = ['iptables-nft', 'iptables-legacy', 'iptables'] as const;

interface Cut {
  readonly source: string;
  /** The destination port. Null matches all ports. */
  readonly port: number | null;
}

interface Rule extends Cut {
  /** The rule as iptables prints it. */
  readonly text: string;
  /** Number of dropped packets. */
  readonly packets: number;
}

export class FirewallRules {
  readonly #flavour: string;
  #changes: Promise<unknown> = Promise.resolve();

  private constructor(flavour: string) {
    this.#flavour = flavour;
  }

  get flavour(): string {
    return this.#flavour;
  }

  /** Creates the chain. If no variant of iptables works, rejects with the errors of all variants. */
  static async open(): Promise<FirewallRules> {
    const errors: string[] = [];
    const table = `*filter\n:${chain} - [0:0]\n-I INPUT -j ${chain}\nCOMMIT\n`;
    for (const flavour of flavours)
      try {
        await runTool(`${flavour}-restore`, restore, table);
        return new FirewallRules(flavour);
      } catch (error) {
        errors.push((error as Error).message);
      }
    throw new Error(errors.join('; '));
  }

  /** Drops packets from exactly these sources. Calls are applied in order, and unchanged rules keep their counters. */
  async cut(sources: readonly string[], ports: readonly number[] | null): Promise<void> {
    const change = this.#changes.then(() => this.#cut(sources, ports));
    this.#changes = change.catch(() => null);
    await change;
  }

  /** Reads the current rules first, because other programs may have changed them. */
  async #cut(sources: readonly string[], ports: readonly number[] | null): Promise<void> {
    const present = await this.#read();
    const wanted = sources.flatMap((source) => (ports ?? [null]).map((port) => ({ source, port })));
    const lines = [
      ...present.filter((rule) => !wanted.some((cut) => same(cut, rule))).map(({ text }) => `-D ${text}`),
      ...wanted
        .filter((cut) => !present.some((rule) => same(cut, rule)))
        .map(
          ({ source, port }) =>
            `-A ${chain} -s ${source}/32 ${port === null ? '' : `-p tcp -m tcp --dport ${port} `}-j DROP`,
        ),
    ];
    if (lines.length > 0) await runTool(`${this.#flavour}-restore`, restore, `*filter\n${lines.join('\n')}\nCOMMIT\n`);
  }

  async dropped(): Promise<{ readonly [source: string]: number }> {
    const counts: { [source: string]: number } = {};
    for (const { source, packets } of await this.#read()) counts[source] = (counts[source] ?? 0) + packets;
    return counts;
  }

  async #read(): Promise<readonly Rule[]> {
    const text = await runTool(`${this.#flavour}-save`, ['-c', '-t', 'filter']);
    return [...text.matchAll(/^\[(\d+):\d+\] -A (HARNESS -s ([\d.]+)\S* (?:.*--dport (\d+) )?-j DROP)$/gm)].map(
      ([, packets, rule = '', source = '', port]) => ({
        text: rule,
        source,
        port: port === undefined ? null : Number(port),
        packets: Number(packets),
      }),
    );
  }
}

const same = (one: Cut, other: Cut): boolean => one.source === other.source && one.port === other.port;
