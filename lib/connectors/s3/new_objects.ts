/** Reads the objects that a list of loads lacks. */
import { crc32 } from "node:zlib";
import { FileError } from "../../formats/file_text.ts";
import { ArchivedError } from "../../formats/loads/archived_files.ts";
import { type ListedFile, loadedUpTo, newFileLoad } from "../../formats/loads/listed_file.ts";
import type { WholeOptions } from "../../formats/files/whole_files.ts";
import { type Listing, NewFiles } from "../../formats/loads/new_files.ts";
import { sortByName } from "../../formats/name_order.ts";
import type { FileLoad } from "../../steps/loads.ts";
import type {
  EarlierProgress,
  FileIncrement,
  PartitionRead,
  SourceContext,
  StepStatus,
} from "../../steps/step.ts";
import { Bucket, type Listed } from "./bucket.ts";
import { ObjectError } from "./errors.ts";
import { TableGuard } from "./find_tables.ts";
import { finishedBy, needOf, Survey } from "./finished.ts";
import { ObjectFile } from "./object_file.ts";
import { BUCKET_OPTIONS, findHiddenRows, hasContent, keyFilter, warnOfHidden } from "./options.ts";
import { decodePosition, type Position } from "./position.ts";

type Options = WholeOptions & ConstructorParameters<typeof Bucket>[0] & {
  readonly prefix: string;
  readonly ignoreTableLog?: boolean | undefined;
  readonly match?: string | undefined;
};

/** The options that choose objects, and do not decide which lines are dead letters. */
const CHOICE_OPTIONS = ["match", "loadChecks", "allowMissingColumns", "ignoreTableLog"];

/** The connection of the source's current run. */
type Access = { bucket: Bucket; signal: AbortSignal };

export async function readNewObjects(
  options: Options,
  increment: FileIncrement,
  context: SourceContext,
  read: PartitionRead,
): Promise<void> {
  const ended = new AbortController();
  const current = {
    bucket: new Bucket(options, context),
    signal: AbortSignal.any([read.signal, ended.signal]),
  };
  const access = Object.assign(context.keep("access", () => ({ ...current })), current);
  try {
    await context.keep("new files", () => new NewFiles(options, context, increment))
      .read(() => listObjects(options, access, context.status), read);
  } finally {
    ended.abort();
    current.bucket.close();
  }
}

async function listObjects(options: Options, access: Access, status: StepStatus): Promise<Listing> {
  const { bucket, prefix, match } = options;
  const fits = keyFilter(prefix, match);
  const tables = new TableGuard(options);
  await tables.searchAbove(access.bucket, prefix, access.signal);
  const files = new Map<Listed, ListedFile>();
  let hidden: string | undefined;
  for await (const { objects } of access.bucket.list(prefix, undefined, access.signal)) {
    for (const object of objects.filter(hasContent)) {
      if (fits(object.key)) files.set(object, toListed(object, bucket, access));
      else if (match === undefined) hidden ??= findHiddenRows(prefix, object.key);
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
    files: sortByName([...files.values()], ({ name }) => name),
    optionsChecksum: crc32(JSON.stringify(deciding)),
    rejectsFiles: true,
    onEmpty(hasLoaded) {
      if (!hasLoaded) status.report({ kind: "warning", code: "input_empty", key: "empty", text });
    },
    convert: (earlier) => convert(earlier, files),
  };
}

function toListed(object: Listed, bucket: string, access: Access): ListedFile {
  const { key, etag, size, timeMs } = object;
  const path = `s3://${bucket}/${key}`;
  return {
    path,
    name: key,
    size,
    modifiedMs: timeMs,
    version: `${etag || timeMs} ${size}`,
    etag: etag || undefined,
    metadata: [["bucket", bucket], ["key", key], ["file", path]],
    use: (read) =>
      read(new ObjectFile(object, access.bucket, access.signal)).catch((error: unknown) => {
        if (!(error instanceof ObjectError)) throw error;
        throw error.kind === "unreadable"
          ? new ArchivedError(`${path} ${error.message}`)
          : new FileError(error.message);
      }),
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
