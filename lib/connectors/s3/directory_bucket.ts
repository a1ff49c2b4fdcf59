/** What a directory bucket (S3 Express One Zone) does not do by itself. */
import { crc32 } from "node:zlib";
import { PermanentError } from "../../steps/step.ts";
import { S3_LIMITS } from "./limits.ts";

type Keyed = { readonly key: string };
type Page<T> = { readonly objects: readonly T[] };

/** AWS reserves these suffixes for such buckets and their access points. */
export function isDirectoryBucket(name: string): boolean {
  return /--xa?-s3$/.test(name);
}

/** Such a bucket lists only whole folders. */
export function folderOf(prefix: string): string {
  return prefix.slice(0, prefix.lastIndexOf("/") + 1);
}

/** A position is a key, so it needs an order. Returns as many pages, with all objects in the last. */
export async function sortListing<T extends Keyed, P extends Page<T>>(
  pages: AsyncIterable<P>,
  prefix: string,
  after: string | undefined,
): Promise<P[]> {
  const emptied: P[] = [];
  const objects: T[] = [];
  for await (const page of pages) {
    emptied.push({ ...page, objects: [] });
    objects.push(
      ...page.objects.filter(({ key }) => key.startsWith(prefix) && key > (after ?? "")),
    );
    if (objects.length <= S3_LIMITS.directoryObjects) continue;
    throw new PermanentError(
      `the prefix "${prefix}" has too many objects; the limit in a directory bucket is ` +
        `${S3_LIMITS.directoryObjects}: use a longer prefix, or move finished objects away`,
    );
  }
  objects.sort((a, b) => a.key < b.key ? -1 : 1);
  return emptied.map((page, i) => i === emptied.length - 1 ? { ...page, objects } : page);
}

/** For `x-amz-checksum-crc32`, in place of `Content-MD5`. */
export async function checksumOf(parts: AsyncIterable<Uint8Array>): Promise<string> {
  let sum = 0;
  for await (const part of parts) sum = crc32(part, sum);
  return Uint8Array.fromHex(sum.toString(16).padStart(8, "0")).toBase64();
}
