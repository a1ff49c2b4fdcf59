/** What the `s3` source and sink have in common. */
import { Minimatch } from "minimatch";
import * as z from "zod";
import { isLockFile, isWorkFolder, namesHidden } from "../../formats/data_sets.ts";
import { type Finding, type StepContext, type StepStatus } from "../../steps/step.ts";
import { checkTls, httpsFieldsOf, TLS_OPTION, type TlsOptions } from "../../steps/tls_option.ts";

export const BUCKET_OPTIONS = {
  bucket: z.string().regex(/^[\w.-]{1,255}$/, {
    error: "must be the name of a bucket, without s3:// and slashes; put the rest in prefix",
  }).meta({ description: "Name of the bucket" }),
  endpoint: z.string().regex(/^https?:\/\/[^\s/?#@]+(\/[^\s?#]*)?$/, {
    error: "must be a URL such as http://127.0.0.1:9000",
  }).optional().meta({ description: "URL of a store other than AWS, such as MinIO" }),
  region: z.string().regex(/^[a-z\d][a-z\d-]*$/i, { error: "must be a region such as eu-west-1" })
    .optional().meta({
      description: "By default that of the node's AWS settings, else `us-east-1`",
    }),
  pathStyle: z.boolean().optional().meta({
    description:
      "Whether the bucket is in the path, not the host name; by default with an endpoint",
  }),
  credentials: z.strictObject({
    accessKeyId: z.string().min(1),
    secretAccessKey: z.string().min(1),
    sessionToken: z.string().min(1).optional(),
  }).optional().meta({
    description: "`accessKeyId`, `secretAccessKey` and `sessionToken`, in place of the node's",
  }),
  tls: TLS_OPTION,
  anonymous: z.boolean().optional().meta({
    description: "Whether requests have no credentials, for a public bucket",
  }),
  requesterPays: z.boolean().optional().meta({
    description: "Whether your account accepts the charges of a requester-pays bucket",
  }),
} as const;

export const ENCRYPTION_OPTIONS = {
  encryption: z.enum(["AES256", "aws:kms", "aws:kms:dsse"]).optional().meta({
    description: "Server-side encryption; `AES256` is SSE-S3. By default that of the bucket",
  }),
  kmsKeyId: z.string().regex(/^[!-~]+$/, { error: "must be the id, ARN or alias of a KMS key" })
    .optional().meta({ description: "Id, ARN or alias of the key for `aws:kms`" }),
} as const;

export type EncryptionOptions = z.output<z.ZodObject<typeof ENCRYPTION_OPTIONS>>;

export type BucketOptions = z.output<z.ZodObject<typeof BUCKET_OPTIONS>>;

export const SECRETS = /^(credentials\.(secretAccessKey|sessionToken)|tls\.key)$/;

export function checkAccess(written: Readonly<Record<string, unknown>>): Finding[] {
  const { anonymous, credentials, requesterPays, encryption = "AES256", kmsKeyId } = written;
  const findings = checkTls(written.tls, "tls", written.endpoint);
  if (anonymous === true && (credentials !== undefined || requesterPays === true)) {
    const message = "cannot be combined with credentials or requesterPays; remove one";
    findings.push({ severity: "error", path: "anonymous", message });
  }
  if (kmsKeyId !== undefined && encryption === "AES256") {
    findings.push({ severity: "error", path: "kmsKeyId", message: "needs encryption: aws:kms" });
  }
  return findings;
}

/** Returns undefined for AWS itself. */
export function findEndpoint(
  { endpoint }: BucketOptions,
  { env }: StepContext,
): string | undefined {
  return endpoint ?? env("AWS_ENDPOINT_URL_S3") ?? env("AWS_ENDPOINT_URL");
}

/** Throws DecisionError if the endpoint rules out TLS. */
export function tlsFieldsOf(options: BucketOptions, context: StepContext): TlsOptions {
  return httpsFieldsOf(options.tls, "tls", findEndpoint(options, context)) ?? {};
}

export function inspectAccess(options: BucketOptions, context: StepContext): Promise<void> {
  return Promise.try(() => void tlsFieldsOf(options, context));
}

export function checkPrefix({ prefix }: Readonly<Record<string, unknown>>): Finding[] {
  if (typeof prefix !== "string") return [];
  const fixed = prefix.replaceAll(/\$\{[^}]*\}/g, "x");
  const message = /^s3:|^\//.test(fixed)
    ? "must be the start of a key, such as orders/, without s3://, the bucket or a leading slash"
    : /(^|\/)\.\.?\//.test(fixed)
    ? "has . or .. between slashes, which some stores remove; use the folder's name"
    : fixed.includes("*")
    ? "is the start of a key, not a pattern; remove the *, and in a source set match"
    : undefined;
  return message === undefined ? [] : [{ severity: "error", path: "prefix", message }];
}

/** As `match`: the object whose key is the prefix. */
export const PREFIX_ITSELF = ".";

/** Whether a source reads a key below its prefix. */
export function keyFilter(prefix: string, match: string | undefined): (key: string) => boolean {
  if (match === PREFIX_ITSELF) return (key) => key === prefix;
  const fits = patternFilter(prefix, match);
  return (key) => fits(key) && !isLockFile(key.slice(key.lastIndexOf("/") + 1));
}

function patternFilter(prefix: string, match: string | undefined): (key: string) => boolean {
  const pattern = match && new Minimatch(match, { dot: true, matchBase: true });
  const hidden = /(^|\/)$/.test(prefix) ? /(^|\/)[_.][^/=]*(\/|$)/ : /\/[_.][^/=]*(\/|$)/;
  if (!pattern) return (key) => !hidden.test(key.slice(prefix.length));
  const named = pattern.globParts.flatMap((parts) => parts.slice(0, -1)).filter(namesHidden)
    .map((part) => new Minimatch(part, { dot: true }));
  const isSkipped = (folder: string): boolean =>
    isWorkFolder(folder) && !named.some((it) => it.match(folder));
  return (key) => {
    const rest = key.slice(prefix.length);
    if (!pattern.match(rest.replace(/^\//, ""))) return false;
    return !hidden.test(rest) || !rest.split("/").slice(0, -1).some(isSkipped);
  };
}

/** Returns the key if it looks like data, is left out without `match`, and is no engine's. */
export function findHiddenRows(prefix: string, key: string): string | undefined {
  const parts = key.slice(prefix.length).split("/");
  const isData = /^[^_.].*\.(jsonl?|ndjson|[ct]sv|parquet|avro|xlsx)(\.gz|\.zstd?)?$/i.test(
    parts.at(-1) ?? "",
  );
  // Engines name their own JSON files like this too.
  const isMarked = /^_.*\.([ct]sv|xlsx?)(\.gz|\.zstd?)?$/i.test(parts.at(-1) ?? "");
  const isWork = parts.some(isWorkFolder) || isLockFile(parts.at(-1) ?? "");
  return (isData || isMarked) && !isWork ? key : undefined;
}

/** `key` is a result of `findHiddenRows`. */
export function warnOfHidden(status: StepStatus, key: string | undefined): void {
  status.report({
    kind: "warning",
    code: "input_left_out",
    key: "hidden",
    text: key &&
      `objects such as ${key} are not read, since a part of the key starts with _ or a dot; set match to choose them`,
    options: [["match"]],
  });
}

export function hasContent(
  { key, size }: { readonly key: string; readonly size: number },
): boolean {
  return size > 0 && !key.endsWith("/");
}
