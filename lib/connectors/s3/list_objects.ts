/** Lists the objects of a job. */
import { crc32 } from "node:zlib";
import { FileError } from "../../formats/file_text.ts";
import {
  type FileOffer,
  type ListedFile,
  type Listing,
  type ListingOptions,
  loadedUpTo,
  newFileLoad,
} from "../../formats/files/listing.ts";
import { hasTyping } from "../../formats/typing/typing.ts";
import { sortByName } from "../../formats/name_order.ts";
import type { EarlierProgress, FileLoad } from "../../steps/loads.ts";
import { PermanentError, type SourceContext, startsAfresh } from "../../steps/step.ts";
import { Bucket, type Listed } from "./bucket.ts";
import { ObjectError } from "./errors.ts";
import { TableGuard } from "./find_tables.ts";
import { finishedBy, needOf, Survey } from "./finished.ts";
import { ObjectFile } from "./object_file.ts";
import { BUCKET_OPTIONS, findHiddenRows, hasContent, keyFilter, warnOfHidden } from "./options.ts";
import { decodePosition, type Position } from "./position.ts";

type Options = ListingOptions & ConstructorParameters<typeof Bucket>[0] & {
  readonly prefix: string;
  readonly ignoreTableLog?: boolean | undefined;
  readonly match?: string | undefined;
};

/** The options that choose objects, and do not decide which lines are dead letters. */
const CHOICE_OPTIONS = ["match", "loadChecks", "allowMissingColumns", "ignoreTableLog"];

/** The connection of the current offer. A listing outlives an outage. */
type Access = { bucket: Bucket; signal: AbortSignal };

/** An empty object with such a name is reported. Markers such as `_SUCCESS` are empty too. */
const DATA_NAME = /\.(csv|tsv|jsonl?|ndjson)$/i;

export function offerObjects(
  options: Options,
  context: SourceContext,
  signal: AbortSignal,
  cleanUp: AsyncDisposableStack,
): FileOffer {
  const ended = new AbortController();
  const current = {
    bucket: new Bucket(options, context),
    signal: AbortSignal.any([signal, ended.signal]),
  };
  cleanUp.defer(() => current.bucket.close());
  cleanUp.defer(() => ended.abort());
  const access = Object.assign(context.keep("access", () => ({ ...current })), current);
  return { kind: "files", context, options, list: () => listObjects(options, access, context) };
}

async function listObjects(
  options: Options,
  access: Access,
  { status, mode }: SourceContext,
): Promise<Listing> {
  const { bucket, prefix, match } = options;
  const fits = keyFilter(prefix, match);
  const tables = new TableGuard(options);
  await tables.searchAbove(access.bucket, prefix, access.signal);
  const files = new Map<Listed, ListedFile>();
  const empty: ListedFile[] = [];
  let hidden: string | undefined;
  for await (const { objects } of access.bucket.list(prefix, undefined, access.signal)) {
    for (const object of objects.filter(hasContent)) {
      if (fits(object.key)) files.set(object, toListed(object, bucket, access));
      else if (match === undefined) hidden ??= findHiddenRows(prefix, object.key);
    }
    for (const object of objects.filter(({ size, key }) => size === 0 && DATA_NAME.test(key))) {
      if (fits(object.key)) empty.push(toListed(object, bucket, access));
    }
    tables.note(objects, objects.filter((it) => files.has(it)));
  }
  tables.check();
  warnOfHidden(status, hidden);
  const deciding = Object.entries(options).filter(([name]) =>
    !(name in BUCKET_OPTIONS || CHOICE_OPTIONS.includes(name))
  );
  const text = `s3://${bucket}/${prefix} has no objects`;
  return {
    files: sortByName([...files.values(), ...empty], ({ name }) => name),
    optionsChecksum: crc32(JSON.stringify(deciding)),
    onEmpty(hasLoaded) {
      // Otherwise a wrong key would replace the target with no rows.
      if (startsAfresh(mode) && hasTyping(options)) throw new PermanentError(`${text} that match`);
      if (!hasLoaded) status.report({ kind: "warning", code: "input_empty", key: "empty", text });
    },
    convert: (earlier) => convert(earlier, files),
  };
}

function toListed(object: Listed, bucket: string, access: Access): ListedFile {
  const { key, etag, size, timeMs } = object;
  const path = `s3://${bucket}/${key}`;
  let next: ObjectFile | undefined;
  const start = (): ObjectFile =>
    next?.signal === access.signal
      ? next
      : next = new ObjectFile(object, access.bucket, access.signal);
  return {
    path,
    name: key,
    size,
    modifiedMs: timeMs,
    version: `${etag || timeMs} ${size}`,
    etag: etag || undefined,
    metadata: [["bucket", bucket], ["key", key], ["file", path]],
    prefetch: start,
    open() {
      const file = start();
      next = undefined;
      return Promise.resolve({
        read: (at, count) =>
          file.read(at, count).catch((error: unknown) => {
            throw error instanceof ObjectError ? new FileError(error.message) : error;
          }),
        readSize: () => file.readSize(),
        get readUpTo() {
          return file.readUpTo;
        },
        [Symbol.dispose]() {},
      });
    },
  };
}

/** The objects that a position has finished are not fetched again, so their entries have the ETag in place of a digest. */
function convert(earlier: EarlierProgress, files: ReadonlyMap<Listed, ListedFile>): FileLoad[] {
  const stored = earlier.points.get(0)?.position;
  const position = stored && decodePosition(stored);
  if (position === undefined) return [];
  const { place } = position;
  const isFinished = findFinished(position, files.keys());
  const loads: FileLoad[] = [];
  const times = new Map(earlier.files.map(({ name, version }) => [name, version]));
  for (const [object, { path, name, modifiedMs, version, etag }] of files) {
    const load = { ...newFileLoad(name, name, modifiedMs), order: loads.length };
    const known = { ...load, version, otherDigests: etag ? [etag] : [] };
    const isBegun = place?.object.key === name && place.object.etag === object.etag;
    if (isBegun && place.offset !== undefined) {
      loads.push({ ...loadedUpTo(known, place.offset), detected: place.detected });
    } else if (isFinished(object)) {
      loads.push({ ...loadedUpTo(known, object.size), isComplete: true });
    } else if ((times.get(path) ?? modifiedMs) !== modifiedMs) {
      loads.push({ ...loadedUpTo(load, object.size), isComplete: true });
    }
  }
  return loads;
}

function findFinished(
  { pass, place }: Position,
  objects: Iterable<Listed>,
): (object: Listed) => boolean {
  if (place !== undefined) {
    return (object) => {
      const need = needOf(pass, object);
      return need === "nothing" || (need === "reading" && object.key <= place.object.key);
    };
  }
  const survey = new Survey(finishedBy(pass), Infinity);
  for (const object of objects) survey.add(object);
  const next = survey.plan().pass;
  return (object) => needOf(next, object) === "nothing";
}
