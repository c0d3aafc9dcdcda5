/** The TLS options that the clients share. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { type PeerCertificate, checkServerIdentity, createSecureContext } from 'node:tls';
import { UsageError, clauseOf } from '../../src/core/errors.ts';
import type { DescribedOption, StoreAddress } from '../../src/store-api/definition.ts';
import { formatErrorChain } from '../../src/store-api/failures.ts';

export const tlsOptions: { readonly [name: string]: DescribedOption } = {
  tls: { value: false, summary: 'Whether to connect with TLS. Setting any other TLS option turns it on.' },
  tlsCa: { value: '', file: true, summary: "PEM file with the CAs to trust. Default: Node's CAs." },
  tlsCert: { value: '', file: true, summary: 'PEM file with a client certificate.' },
  tlsKey: { value: '', file: true, summary: 'PEM file with the key of the client certificate. Default: tlsCert.' },
  tlsServerName: {
    value: '',
    summary: "The name in the nodes' certificates. Default: a node's host or Compose service.",
  },
  tlsVerify: { value: true, summary: "Whether to verify the nodes' certificates." },
};

/** Options for `tls.connect`. */
export interface TlsSettings {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly servername?: string;
  readonly rejectUnauthorized: boolean;
  readonly checkServerIdentity: (host: string, certificate: PeerCertificate) => Error | undefined;
}

const usesTls = ({ options, tls }: StoreAddress): boolean =>
  tls?.isUsed === true || Object.entries(tlsOptions).some(([name, { value }]) => (options[name] ?? value) !== value);

/**
 * Returns the TLS settings for a connection to the node, or undefined if TLS is off.
 * @throws UsageError if a certificate or key file cannot be used.
 */
export function tlsSettings(address: StoreAddress): TlsSettings | undefined {
  if (!usesTls(address)) return undefined;
  const { host, port, service, options, nodes = [] } = address;
  // Look the node up by its host and port. After a redirect, `address` has the host and port of the new node, but its
  // other fields still describe the original node.
  const { tls: pod } = nodes.find((node) => node.host === host && node.port === port) ?? address;
  const names = options['tlsServerName']
    ? [String(options['tlsServerName'])]
    : (pod?.names ?? [host, service ?? []].flat());
  const [name = host] = names;
  return {
    ...(pod?.ca !== undefined && { ca: pod.ca }),
    ...(pod?.cert !== undefined && pod.key !== undefined && { cert: pod.cert, key: pod.key }),
    ...readFiles(address),
    // SNI does not allow IP addresses.
    ...(isIP(name) === 0 && { servername: name }),
    rejectUnauthorized: options['tlsVerify'] !== false,
    // Check the certificate against `names`. The host that the client library passes may be wrong: it is localhost if
    // the library upgrades an open socket to TLS.
    checkServerIdentity(_host, certificate) {
      const errors = names.map((one) => checkServerIdentity(one, certificate));
      return errors.includes(undefined) ? undefined : errors[0];
    },
  };
}

function readPem(
  option: string,
  path: unknown,
  validate: (text: string) => unknown,
  expected: string,
): string | undefined {
  if (typeof path !== 'string' || path === '') return undefined;
  try {
    const text = readFileSync(path, 'utf8');
    validate(text);
    return text;
  } catch (error) {
    throw new UsageError(`Set ${option} to a PEM file with ${expected}. ${path}: ${clauseOf(error)}.`);
  }
}

function readFiles({ options: { tlsCa, tlsCert, tlsKey } }: StoreAddress): Pick<TlsSettings, 'ca' | 'cert' | 'key'> {
  const ca = readPem('tlsCa', tlsCa, (text) => new X509Certificate(text), 'certificates');
  const cert = readPem('tlsCert', tlsCert, (text) => new X509Certificate(text), 'a certificate');
  if (cert === undefined && tlsKey) throw new UsageError('tlsKey needs a certificate. Add --set tlsCert=FILE.');
  const key = readPem(
    'tlsKey',
    tlsKey || tlsCert,
    (text) => createSecureContext({ cert, key: text }),
    "the certificate's unencrypted key",
  );
  return { ...(ca && { ca }), ...(cert && key && { cert, key }) };
}

/** OpenSSL's and Node's words for a rejected certificate, which some libraries pass on without a code. */
const certificateAdvice: readonly (readonly [RegExp, string])[] = [
  [
    /certificate (?:has expired|is not yet valid)/,
    'Replace its certificate, or skip the verification with --set tlsVerify=false',
  ],
  [/does not match certificate's/, 'Set the name in its certificate with --set tlsServerName=NAME'],
  [
    /self.signed certificate|unable to (?:verify the first|get (?:local )?issuer) certificate|certificate signature failure/,
    'Set its CA with --set tlsCa=FILE, or skip the verification with --set tlsVerify=false',
  ],
  [
    /alert (?:certificate required|bad certificate|unknown ca)|valid client certificate/,
    'Set a client certificate that it accepts with --set tlsCert=FILE,tlsKey=FILE',
  ],
];

/** Returns a message with advice if a connection failed because of a certificate, and null otherwise. */
export function explainCertificateError(error: unknown, address: StoreAddress): string | null {
  const text = formatErrorChain(error);
  const advice = 'tls' in address.options ? certificateAdvice.find(([pattern]) => pattern.test(text))?.[1] : undefined;
  const reason = /:SSL routines:[^:]*:([^:]+):/.exec(text)?.[1] ?? clauseOf(text);
  return advice === undefined
    ? null
    : `The TLS connection to ${address.service ?? address.node} failed (${reason}). ${advice}`;
}
