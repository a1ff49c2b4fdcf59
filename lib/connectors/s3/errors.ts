/** What the errors of the SDK mean for a stage. */
import { explainTlsFailure } from "../../base/credentials/mod.ts";
import type { Message } from "../../base/mod.ts";
import { PermanentError, StepUnavailableError } from "../../steps/step.ts";
import { tlsSettingNames, toTlsError } from "../../steps/tls_option.ts";
import type { BucketOptions, EncryptionOptions } from "./options.ts";

/** Stands between `cannot` and the bucket. */
export type Action = "list" | `read ${string} in` | `write ${string} to` | `delete ${string} from`;

/** One object cannot be read, and others can. */
export class ObjectError extends Error {
  constructor(message: string, readonly kind: "replaced" | "unreadable") {
    super(message);
  }
}

/** The credentials are valid, but lack the permission. */
export class DeniedError extends PermanentError {}

const CREDENTIALS = "check the option credentials, or the AWS credentials of the node";

const EXPIRED: readonly string[] = ["ExpiredToken", "TokenRefreshRequired"];

const REMEDIES: Readonly<Record<string, string>> = {
  InvalidAccessKeyId: CREDENTIALS,
  SignatureDoesNotMatch: CREDENTIALS,
  InvalidToken: CREDENTIALS,
  NoSuchBucket: "create the bucket, or correct bucket and endpoint",
  InvalidBucketName: "correct bucket",
};

const WRONG_REGION: readonly string[] = [
  "PermanentRedirect",
  "AuthorizationHeaderMalformed",
  "IllegalLocationConstraintException",
  "InvalidRegion",
];

type SdkError = Error & {
  readonly $metadata?: { readonly httpStatusCode?: number };
  readonly $response?: { readonly headers?: Readonly<Record<string, string>> };
  readonly Region?: string;
  readonly code?: string;
};

export function statusOf(error: unknown): number | undefined {
  return (error as SdkError).$metadata?.httpStatusCode;
}

/** Whether other credentials could change the answer. */
export function concernsCredentials(error: unknown): boolean {
  const { name } = error as SdkError;
  return name === "AccessDenied" || EXPIRED.includes(name) || REMEDIES[name] === CREDENTIALS;
}

export function explain(
  error: SdkError,
  action: Action,
  bucket: string,
  options: BucketOptions & EncryptionOptions,
): Error {
  const what = `cannot ${action} ${bucket}`;
  const [{ name, code = "" }, status] = [error, statusOf(error)];
  const text = (error.message.split("\n")[0] || code).replace(/\.$/, "").slice(0, 300);
  if (name === "NoSuchKey" || status === 412 || status === 416) {
    return new ObjectError("was removed or replaced", "replaced");
  }
  if (name === "InvalidObjectState") {
    return new ObjectError("is archived; restore it, and copy it to a new key", "unreadable");
  }
  const host = URL.parse(options.endpoint ?? "")?.host ?? "the store";
  const failure = status === undefined && explainTlsFailure(text, host, tlsSettingNames("tls"));
  if (failure) return toTlsError(failure, `${what}: ${failure.message}`);
  if (name === "CredentialsProviderError") {
    return new StepUnavailableError({
      text:
        `${what}: no credentials (${text}); set the option credentials, or AWS_ACCESS_KEY_ID and ` +
        "AWS_SECRET_ACCESS_KEY where the node runs, or anonymous: true for a public bucket",
      options: [["anonymous", "true"]],
    });
  }
  const message = `${what}: ${text}${status === undefined ? "" : ` (${status} ${name})`}`;
  if (name === "AccessDenied") {
    const remedies = remediesForDenial(action, options);
    return new DeniedError({
      text: `${message}; ${remedies.map(({ text }) => text).join(", or ")}`,
      options: remedies.flatMap(({ options = [] }) => options),
    });
  }
  if (EXPIRED.includes(name)) return new StepUnavailableError(`${message}; renew the credentials`);
  // KMS also throttles, so this is no permanent error.
  if (action.startsWith("write") && /kms|encryption/i.test(`${name} ${text}`)) {
    return new StepUnavailableError(`${message}; check the options encryption and kmsKeyId`);
  }
  if (WRONG_REGION.includes(name)) {
    const region = error.Region ?? error.$response?.headers?.["x-amz-bucket-region"];
    return new PermanentError(
      region
        ? { text: `${message}; set region: ${region}`, options: [["region", region]] }
        : { text: `${message}; set region`, options: [["region"]] },
    );
  }
  if (!Object.hasOwn(REMEDIES, name)) {
    return new StepUnavailableError({
      text: message,
      failureKind: status === undefined ? "unreachable" : `http_${status}`,
    });
  }
  return new PermanentError(`${message}; ${REMEDIES[name]}`);
}

/** S3 does not say which condition of a policy a request has failed. */
function remediesForDenial(action: Action, options: BucketOptions & EncryptionOptions): Message[] {
  const encryption: Message = options.encryption === undefined
    ? { text: "set encryption if the bucket's policy demands it", options: [["encryption"]] }
    : { text: "check encryption and kmsKeyId against the policies of bucket and key" };
  const payment: Message = {
    text: "set requesterPays: true for a requester-pays bucket",
    options: [["requesterPays", "true"]],
  };
  return [
    { text: options.anonymous ? "remove anonymous" : "grant the permission" },
    ...action.startsWith("write") ? [encryption] : [],
    ...options.requesterPays || options.anonymous ? [] : [payment],
  ];
}
