/** Finds out whether a port uses TLS, and which of a pod's certificates it accepts from a client. */
import { X509Certificate, createPrivateKey } from 'node:crypto';
import type { Duplex } from 'node:stream';
import { connect } from 'node:tls';
import { ignoreErrors } from '../../core/errors.ts';
import type { PodCredentials } from '../../protocol/store-node.ts';

export type PortTls = Omit<NonNullable<PodCredentials['tls']>, 'names'>;

type Identity = Pick<PortTls, 'cert' | 'key'>;

const handshakeTimeoutMs = 2_000;
/** With TLS 1.3, a server rejects the client's certificate only after the handshake. */
const rejectionTimeoutMs = 500;

/**
 * Detects whether a port uses TLS. It tries a handshake without a client certificate first, and then with each of the
 * pod's certificates. `pems` are the pod's certificates and keys, and `open` connects to the port. Returns undefined if
 * `pems` has no certificate.
 */
export async function detectTls(pems: readonly string[], open: () => Promise<Duplex>): Promise<PortTls | undefined> {
  const blocks = (label: string): readonly string[] => [
    ...new Set(
      pems.flatMap((pem) => pem.match(new RegExp(`-----BEGIN ${label}-----[^]+?-----END ${label}-----`, 'g')) ?? []),
    ),
  ];
  const certificates = blocks('CERTIFICATE').flatMap((pem) => ignoreErrors(() => new X509Certificate(pem)) ?? []);
  if (certificates.length === 0) return undefined;
  const ca = certificates.filter((one) => one.ca || one.issuer === one.subject).join('');
  const identities = blocks('[A-Z ]*PRIVATE KEY').flatMap((key) => {
    const own = certificates.filter((one) => ignoreErrors(() => one.checkPrivateKey(createPrivateKey(key))));
    // Send the issuer along with the certificate, because the server needs an intermediate CA to verify it.
    return own.map((one) => ({
      key,
      cert: [one, ...certificates.filter((other) => other !== one && one.checkIssued(other))].join(''),
    }));
  });
  const trusted = ca === '' ? {} : { ca };
  for (const identity of [{}, ...identities]) {
    const result = await handshake(await open(), identity);
    if (result !== 'rejected') return { isUsed: result === 'accepted', ...trusted, ...identity };
  }
  return { isUsed: true, ...trusted };
}

/**
 * Tries a TLS handshake with this client identity. The server's certificate is not verified, because no application
 * data is sent.
 */
function handshake(stream: Duplex, identity: Identity): Promise<'accepted' | 'rejected' | 'plain'> {
  const socket = connect({ socket: stream, rejectUnauthorized: false, ...identity });
  let timer: NodeJS.Timeout;
  return new Promise<'accepted' | 'rejected' | 'plain'>((resolve) => {
    let isSecure = false;
    timer = setTimeout(resolve, handshakeTimeoutMs, 'plain');
    socket.once('secureConnect', () => {
      isSecure = true;
      clearTimeout(timer);
      timer = setTimeout(resolve, rejectionTimeoutMs, 'accepted');
    });
    socket.once('data', () => resolve('accepted'));
    socket.on('error', ({ message }: Error) => resolve(isSecure || /alert/i.test(message) ? 'rejected' : 'plain'));
    socket.once('close', () => resolve(isSecure ? 'rejected' : 'plain'));
  }).finally(() => {
    clearTimeout(timer);
    socket.destroy();
    stream.destroy();
  });
}
