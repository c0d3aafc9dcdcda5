/** The client for S3. Each key is an object in the run's bucket. */
import { createHash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { S3, S3ClientConfig } from '@aws-sdk/client-s3';
import { ignoreErrors, messageOf } from '../../../src/core/errors.ts';
import type { Json } from '../../../src/core/json.ts';
import type { ClientDefinition, StoreAddress, ExtendedStoreClient } from '../../../src/store-api/definition.ts';
import { Refused } from '../../../src/store-api/failures.ts';
import { isCasRace } from '../../../src/protocol/violation-kinds.ts';
import { library } from '../library.ts';
import type { Login } from '../../../src/protocol/store-node.ts';
import { authenticate, connectTimeoutMs, fromVariables, loginOptions } from '../login.ts';
import { optional } from '../optional.ts';
import { type TlsSettings, tlsOptions } from '../tls.ts';

export interface S3Client extends Required<Pick<ExtendedStoreClient, 'read' | 'scan' | 'write' | 'delete' | 'close'>> {
  readonly api: S3;
  readonly bucket: string;
  /** Present once `setup` has seen the store honor `If-Match`. */
  readonly cas?: NonNullable<ExtendedStoreClient['cas']>;
}

const load = library('@aws-sdk/client-s3', () => {
  // The library would print eight lines about the Node versions of its future releases.
  process.env['AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED'] ??= 'true';
  return import('@aws-sdk/client-s3');
});

/** The library takes each of these from ~/.aws, the environment or an instance metadata service unless it is set. */
const fixedSettings = {
  maxAttempts: 1,
  retryMode: 'standard',
  defaultsMode: 'legacy',
  authSchemePreference: [],
  sigv4aSigningRegionSet: [],
  disableClockSkewCorrection: true,
  disableS3ExpressSessionAuth: true,
  useArnRegion: false,
  useDualstackEndpoint: false,
  useFipsEndpoint: false,
  userAgentAppId: 'harness',
  // Many stores reject the checksums that the library sends by default.
  requestChecksumCalculation: 'WHEN_REQUIRED',
  responseChecksumValidation: 'WHEN_REQUIRED',
} satisfies S3ClientConfig;

const nameOf = (error: unknown): string => (error instanceof Error ? error.name : '');

const statusOf = (error: unknown): number | undefined =>
  (error as { readonly $metadata?: { readonly httpStatusCode?: number } }).$metadata?.httpStatusCode;

/**
 * Only a failure to connect is definite. A proxy such as nginx may send a request again, so even a 412 can be the
 * answer to a second attempt after the first took effect.
 */
function classify(error: unknown): never {
  if ((error as NodeJS.ErrnoException).syscall === 'connect') throw new Refused(messageOf(error));
  throw statusOf(error) === undefined ? error : new Error(`${nameOf(error)} (HTTP ${statusOf(error)})`);
}

const isDeclined = (error: unknown): boolean => [403, 405, 501].includes(statusOf(error) ?? 0);

const bucketOf = ({ run }: StoreAddress): string => `harness-${run}`;

/**
 * Rejects unless the endpoint is an S3 API and accepts the login. Status 200 alone does not prove that, because a web
 * console may answer every request with it.
 */
async function probe(api: S3, Bucket: string): Promise<true> {
  const limit = { abortSignal: AbortSignal.timeout(connectTimeoutMs) };
  const list = await optional(isDeclined, api.listBuckets({}, limit));
  if (list === null)
    // An access key that is restricted to its own buckets cannot list buckets. Test the key with a read instead.
    await api.getObject({ Bucket, Key: 'absent' }, limit).catch((error: unknown) => {
      if (!nameOf(error).startsWith('NoSuch')) throw error;
    });
  else if ((list.Buckets ?? list.Owner) === undefined) throw new Error('the response is not from an S3 API');
  return true;
}

/**
 * Maps each login that has worked to its region. A new connection does not call `probe` again for such a login, because
 * the probe may need a quorum.
 */
const verified = new Map<string, string>();

async function open(login: Login, address: StoreAddress, tls: TlsSettings | undefined, named?: string): Promise<S3> {
  const { url, run, options, environment = {} } = address;
  const key = JSON.stringify([run, url, login, tls]);
  const given = String(options['region'] || environment['MINIO_SITE_REGION'] || environment['MINIO_REGION'] || '');
  const region = given || (named ?? verified.get(key) ?? 'us-east-1');
  const credentials = { accessKeyId: login.user ?? '', secretAccessKey: login.password ?? '' };
  const transport = tls
    ? { endpoint: url.replace('http:', 'https:'), requestHandler: { httpsAgent: tls } }
    : { endpoint: url };
  const api = new (await load()).S3({ ...fixedSettings, ...transport, forcePathStyle: true, region, credentials });
  try {
    if (!verified.has(key)) await probe(api, bucketOf(address));
  } catch (error) {
    api.destroy();
    // If the store rejects the region, its error names the right one. Retry once with that region.
    const { Region } = error as { readonly Region?: string };
    if (Region === undefined || named !== undefined) throw error;
    return await open(login, address, tls, Region);
  }
  verified.set(key, region);
  return api;
}

const connect = authenticate<S3>({
  find: fromVariables([
    ['MINIO_ROOT_USER', 'MINIO_ROOT_PASSWORD'],
    ['MINIO_ACCESS_KEY', 'MINIO_SECRET_KEY'],
    ['RUSTFS_ACCESS_KEY', 'RUSTFS_SECRET_KEY'],
    ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'],
  ]),
  fallback: { user: 'minioadmin', password: 'minioadmin' },
  isDenied: (error) => ['InvalidAccessKeyId', 'SignatureDoesNotMatch', 'AccessDenied'].includes(nameOf(error)),
  open,
});

/** The buckets whose store honors `If-Match`. */
const conditional = new Set<string>();

/**
 * The values that were sent, by their MD5 digest. A listing has no values, but the ETag of an unencrypted object is
 * this digest. Other ETags need not differ between versions, so they identify no value.
 */
const sentValues = new Map<string, Json>();

function encode(value: Json): string {
  const text = JSON.stringify(value);
  sentValues.set(createHash('md5').update(text).digest('hex'), value);
  return text;
}

async function scan(api: S3, Bucket: string, Prefix: string): Promise<readonly (readonly [string, Json])[]> {
  const objects = [];
  for await (const page of (await load()).paginateListObjectsV2({ client: api }, { Bucket, Prefix }))
    objects.push(...(page.Contents ?? []));
  return objects.map(({ Key = '', ETag = '' }) => {
    const value = sentValues.get(ETag.replaceAll('"', ''));
    if (value === undefined) throw new Refused('an ETag in the listing is not the MD5 digest of a written value');
    return [Key, value];
  });
}

async function client(address: StoreAddress): Promise<S3Client> {
  const api = await connect(address);
  const Bucket = bucketOf(address);
  const get = (Key: string) =>
    api.getObject({ Bucket, Key }).then(
      async ({ Body, ETag }) => ({ text: (await Body?.transformToString()) ?? '', ETag }),
      (error: unknown) => (nameOf(error) === 'NoSuchKey' ? null : classify(error)),
    );
  const put = (Key: string, value: Json, IfMatch?: string) =>
    api.putObject({ Bucket, Key, Body: encode(value), IfMatch }).catch(classify);
  async function cas(key: string, from: Json, to: Json): Promise<boolean> {
    const found = await get(key).catch((error: unknown) => Promise.reject(new Refused(messageOf(error))));
    if (found?.text !== JSON.stringify(from)) return false;
    if (found.ETag === undefined) throw new Refused('the object has no ETag');
    await put(key, to, found.ETag);
    return true;
  }
  const own = {
    api,
    bucket: Bucket,
    async read(key: string) {
      const found = await get(key);
      // An object that is not JSON is a value that was never written, which the checker must see.
      return found && (ignoreErrors(() => JSON.parse(found.text) as Json) ?? found.text);
    },
    scan: (prefix: string) => scan(api, Bucket, prefix).catch(classify),
    write: (key: string, value: Json) => put(key, value),
    delete: (Key: string) => api.deleteObject({ Bucket, Key }).catch(classify),
    close: () => api.destroy(),
  };
  return Object.defineProperty(own, 'cas', {
    enumerable: true,
    get: () => (conditional.has(Bucket) ? cas : undefined),
  });
}

/** Whether a write with the current ETag succeeds, and one with an outdated ETag fails. Some stores ignore it. */
async function honorsIfMatch({ api, bucket: Bucket }: S3Client): Promise<boolean> {
  const Key = 'if-match';
  const { ETag: IfMatch } = await api.putObject({ Bucket, Key, Body: '1' });
  const replace = (Body: string) =>
    api.putObject({ Bucket, Key, Body, IfMatch }).then(
      () => 200,
      (error: unknown) => statusOf(error) ?? Promise.reject(error),
    );
  const isHonored = (await replace('2')) === 200 && (await replace('3')) === 412;
  // MinIO closes the connection after a 412 without saying so. The next request opens a new one.
  api.destroy();
  return isHonored;
}

const setupAttempts = 25;
const setupPauseMs = 1_000;

/** Retries, because a gateway may list buckets before its storage nodes accept writes. */
async function setup(own: S3Client, attempt: number = 1): Promise<void> {
  try {
    await own.api.createBucket({ Bucket: own.bucket }).catch((error: unknown) => {
      if (!nameOf(error).startsWith('BucketAlready')) throw error;
    });
    if (await honorsIfMatch(own)) conditional.add(own.bucket);
  } catch (error) {
    if (attempt === setupAttempts || (statusOf(error) ?? 500) < 500) throw error;
    await sleep(setupPauseMs);
    await setup(own, attempt + 1);
  }
}

async function teardown({ api, bucket: Bucket }: S3Client): Promise<void> {
  try {
    for (let isTruncated = true; isTruncated;) {
      const { Contents = [], IsTruncated = false } = await api.listObjectsV2({ Bucket });
      await Promise.all(Contents.map(({ Key }) => api.deleteObject({ Bucket, Key })));
      isTruncated = IsTruncated;
    }
    await api.deleteBucket({ Bucket });
  } catch (error) {
    if (nameOf(error) !== 'NoSuchBucket') throw error;
  }
}

export const s3: ClientDefinition<S3Client> = {
  usualPorts: [9000, 8333, 3900, 7480, 7070, 80],
  usualClaims: ['linearizable'],
  options: {
    user: { ...loginOptions.user, summary: 'Access key. Default: from the variables of the Compose service.' },
    password: { ...loginOptions.password, summary: 'Secret key. Default: from the variables of the Compose service.' },
    ...tlsOptions,
    region: {
      value: '',
      summary: 'Region. Default: from the variables of the Compose service, or the one that the store names.',
    },
  },
  load,
  client,
  ready: ({ api, bucket }) => probe(api, bucket),
  setup: (own) => setup(own),
  teardown,
  likelyCause: (violation) =>
    isCasRace(violation)
      ? 'The store may check If-Match and write in separate steps. If it does not guarantee atomic conditional writes, add --set cas=0.'
      : undefined,
};
