/**
 * Reads the leases from a member's own database. A follower forwards every request about a lease to the leader, so only
 * its snapshot shows what it has stored. The snapshot is a bbolt file; see page.go and bucket.go of go.etcd.io/bbolt.
 */
import type { Etcd3 } from 'etcd3';

const pageHeaderBytes = 16;
const elementBytes = 16;
const bucketHeaderBytes = 16;
const branchFlag = 1;

type Entry = readonly [key: Buffer, value: Buffer];

/** Lists the entries of a bucket. Its header has the number of its root page, or 0 if that page follows the header. */
function readBucket(header: Buffer, pageAt: (id: bigint) => Buffer): readonly Entry[] {
  const readPage = (page: Buffer): readonly Entry[] =>
    Array.from({ length: page.readUInt16LE(10) }, (_, index): readonly Entry[] => {
      const element = page.subarray(pageHeaderBytes + index * elementBytes);
      if ((page.readUInt16LE(8) & branchFlag) !== 0) return readPage(pageAt(element.readBigUInt64LE(8)));
      const keyAt = element.readUInt32LE(4);
      const valueAt = keyAt + element.readUInt32LE(8);
      return [[element.subarray(keyAt, valueAt), element.subarray(valueAt, valueAt + element.readUInt32LE(12))]];
    }).flat();
  const root = header.readBigUInt64LE(0);
  return readPage(root === 0n ? header.subarray(bucketHeaderBytes) : pageAt(root));
}

/** Reads the TTL (field 2) from a protobuf message `leasepb.Lease`. All its fields are varints, and zeros are omitted. */
function readTtl(message: Buffer): bigint {
  const numbers = [0n];
  let shift = 0n;
  for (const byte of message) {
    numbers.push(numbers.pop()! | (BigInt(byte & 0x7f) << shift));
    shift = byte < 0x80 ? 0n : shift + 7n;
    if (byte < 0x80) numbers.push(0n);
  }
  const ttlTag = 2n << 3n;
  return numbers.find((_, index) => index % 2 === 1 && numbers[index - 1] === ttlTag) ?? 0n;
}

/** Returns the granted TTL of each lease in a snapshot, by the lease's ID. */
export function parseLeases(file: Buffer): ReadonlyMap<string, string> {
  // The first page is a meta page. After its magic number and version come the page size, flags, and the root bucket.
  const pageSize = file.readUInt32LE(pageHeaderBytes + 8);
  const pageAt = (id: bigint): Buffer => file.subarray(Number(id) * pageSize);
  const buckets = readBucket(file.subarray(pageHeaderBytes + 16), pageAt);
  const leases = buckets
    .filter(([name]) => name.toString() === 'lease')
    .flatMap(([, bucket]) => readBucket(bucket, pageAt));
  return new Map(leases.map(([id, lease]) => [String(id.readBigInt64BE()), String(readTtl(lease))]));
}

export async function readStoredLeases({ maintenance }: Etcd3): Promise<ReadonlyMap<string, string>> {
  const chunks: Buffer[] = [];
  const stream = await maintenance.snapshot();
  await new Promise((resolve, reject) => {
    stream.on('data', ({ blob }) => chunks.push(blob));
    stream.on('end', () => resolve(null));
    stream.on('error', reject);
  });
  return parseLeases(Buffer.concat(chunks));
}
