import { hash } from "node:crypto";
import * as z from "zod";
import { LOAD_CHECKS_OPTION } from "../../steps/options/load_checks.ts";
import { groupDigits } from "../../base/mod.ts";
import { source } from "../../steps/define_step.ts";
import { restartRemedy } from "../../steps/job.ts";
import {
  checkFileDialect,
  FILE_DIALECT,
  FORMAT_OPTIONS,
  IGNORE_TABLE_LOG,
  PARTITIONS,
} from "../../formats/options/format_options.ts";
import { checkTyping, TYPING } from "../../formats/options/typing_options.ts";
import { duration } from "../../steps/options/schema.ts";
import { BUCKET_OPTIONS, checkAccess, checkPrefix, inspectAccess, SECRETS } from "./options.ts";
import { decodePosition } from "./position.ts";
import { PermanentError } from "../../steps/step.ts";
import { checkBucketLoop } from "./loop.ts";
import { S3_LIMITS } from "./limits.ts";
import { baseNumber } from "../../steps/numbering.ts";

const { bucket, ...CONNECTION } = BUCKET_OPTIONS;

const OPTIONS = z.strictObject({
  bucket,
  prefix: z.string().default("").meta({ description: "Start of the keys, such as `orders/`" }),
  match: z.string().min(1).optional().meta({
    description:
      "Pattern for the names after the prefix, such as `2026-*/*.csv`; `.` if the prefix is a whole key",
  }),
  follow: z.boolean().default(false).meta({ description: "Whether new objects are read too" }),
  interval: duration().prefault("10s").meta({
    description: "Time between two listings, with `follow`",
  }),
  loadChecks: LOAD_CHECKS_OPTION,
  partitions: PARTITIONS,
  ignoreTableLog: IGNORE_TABLE_LOG,
  ...CONNECTION,
  ...FORMAT_OPTIONS,
  ...FILE_DIALECT,
  ...TYPING,
});

export const S3_SOURCE = source({
  name: "s3",
  summary: "Reads the objects in a bucket of S3 or a compatible store",
  details:
    `Each object is read once, in any [format](../formats.md) that a file can have. One that is overwritten is read
again, with a warning. The metadata \`bucket\`, \`key\` and \`line\` say where a record is from. Without \`match\`, names that start
with \`_\` or \`.\` after the prefix are left out, such as \`_SUCCESS\`. With it, [folders of unfinished work](../lake.md#what-is-not-read) are.

A job reads \`part-10\` after \`part-2\`. A node reads in the byte order of the keys, so pad such numbers with zeros there.

Without \`follow\`, the source ends with the objects that are there, and its next start reads the new ones. A job with
\`--data-dir\` continues by its [list of loads](../nightly-reference.md#files) instead. After a crash, reading continues inside the object.

**Keep an object until it is read.** A stopped source [cannot notice every removal](../guarantees.md#what-is-not-reported).

### Credentials

Without \`credentials\`, the AWS SDK uses those of the node: \`AWS_ACCESS_KEY_ID\` and \`AWS_SECRET_ACCESS_KEY\`, the
files in \`~/.aws\` with \`AWS_PROFILE\`, or the role of its pod, task or instance. \`credential_process\` is not
supported. See [security](../security.md#cloud-credentials). The source needs
\`s3:ListBucket\` and \`s3:GetObject\`, and the sink \`s3:PutObject\`. With the first two as well, a Parquet sink
[compares its types](../formats.md#types-of-columns) with those of earlier objects. Renewed credentials need no restart.

A directory bucket (S3 Express One Zone) needs \`region\` and \`s3express:CreateSession\`. The source blocks if the prefix has more than ${
      groupDigits(S3_LIMITS.directoryObjects)
    } objects.

### Errors

An object that is truncated, archived or in another format becomes a dead letter with its key; store it again. In a job, it is a
[bad file](../once.md#bad-files). An object that is removed or replaced before its end is read gets a
[notice](../troubleshooting.md#input-that-has-vanished).

### Many objects

A slow upload can appear with an older time, and is still found. If many
appear that late at once, a warning counts those that are missed.
In a burst of thousands of objects, some wait for ${S3_LIMITS.settleMs / 1_000} s.

A listing costs one request per 1,000 objects below the prefix, finished or not. The source waits a second per request
before the next listing, so new objects among 1,000,000 are found within 20 minutes. Move finished objects away to shorten that.`,
  example: "s3: { bucket: lake, prefix: orders/, follow: true }",
  secrets: SECRETS,
  options: OPTIONS,
  check: (
    written,
  ) => [
    ...checkAccess(written),
    ...checkPrefix(written),
    ...checkFileDialect(written),
    ...checkTyping(written),
  ],
  input: () => "rereadable",
  exactlyOnce: {},
  loads: () => "files",
  checkLoop: checkBucketLoop,
  inspect: (options, context) => inspectAccess(options, context),
  create: (options, context) => ({
    offer: async (signal, cleanUp) =>
      (await import("./list_objects.ts")).offerObjects(options, context, signal, cleanUp),
    async run(read) {
      const { from, signal, progress } = read;
      const { bucket: name, prefix, follow, interval } = options;
      const scope = hash("sha256", `${name}/${prefix}`, "hex").slice(0, 16);
      const position = from?.position.length ? decodePosition(from.position) : undefined;
      if (from?.position.length && position?.scope !== scope) {
        throw new PermanentError(
          "the committed offset belongs to another bucket or prefix; start from the beginning with " +
            restartRemedy(context),
        );
      }
      const firstNumber = baseNumber("bytes", context.clock.wall(), from, progress);
      const intervalMs = follow ? interval : undefined;
      const bucket = new (await import("./bucket.ts")).Bucket(options, context);
      const { PrefixReader } = await import("./prefix_reader.ts");
      const ended = new AbortController();
      context.status.setFinished(0, false);
      try {
        await new PrefixReader(bucket, { ...options, scope, intervalMs }, {
          ...read,
          context,
          firstNumber,
          signal: AbortSignal.any([signal, ended.signal]),
        }).read(position);
      } finally {
        ended.abort();
        bucket.close();
      }
    },
  }),
});
