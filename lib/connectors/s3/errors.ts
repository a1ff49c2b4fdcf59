/** What the errors of the SDK mean for a stage. */
import { PermanentError, StepUnavailableError } from "../../steps/step.ts";

/** One object cannot be read, and others can. */
export class ObjectError extends Error {
  constructor(message: string, readonly kind: "replaced" | "unreadable") {
    super(message);
  }
}

/** The credentials are valid, but lack the permission. */
export class DeniedError extends PermanentError {}

const CREDENTIALS = "check the option credentials, or the AWS credentials of the node";

const REMEDIES: Readonly<Record<string, string>> = {
  InvalidAccessKeyId: CREDENTIALS,
  SignatureDoesNotMatch: CREDENTIALS,
  InvalidToken: CREDENTIALS,
  NoSuchBucket: "create the bucket, or correct bucket and endpoint",
  InvalidBucketName: "correct bucket",
  PermanentRedirect: "set region",
  AuthorizationHeaderMalformed: "set region",
  IllegalLocationConstraintException: "set region",
  InvalidRegion: "set region",
};

type SdkError = Error & {
  readonly $metadata?: { readonly httpStatusCode?: number };
  readonly $response?: { readonly headers?: Readonly<Record<string, string>> };
  readonly Region?: string;
  readonly code?: string;
};

export function statusOf(error: unknown): number | undefined {
  return (error as SdkError).$metadata?.httpStatusCode;
}

/** `action`: such as `cannot list bucket lake`. */
export function explain(error: SdkError, action: string): Error {
  const [{ name, code = "" }, status] = [error, statusOf(error)];
  const text = (error.message.split("\n")[0] || code).replace(/\.$/, "").slice(0, 300);
  if (name === "NoSuchKey" || status === 412 || status === 416) {
    return new ObjectError("was removed or replaced", "replaced");
  }
  if (name === "InvalidObjectState") {
    return new ObjectError("is archived; restore it, and copy it to a new key", "unreadable");
  }
  if (name === "CredentialsProviderError") {
    return new StepUnavailableError(
      `${action}: no credentials (${text}); set the option credentials, or AWS_ACCESS_KEY_ID and ` +
        "AWS_SECRET_ACCESS_KEY where the node runs",
    );
  }
  const message = `${action}: ${text}${status === undefined ? "" : ` (${status} ${name})`}`;
  if (name === "AccessDenied") return new DeniedError(`${message}; grant the permission`);
  if (!Object.hasOwn(REMEDIES, name)) return new StepUnavailableError(message);
  const region = error.Region ?? error.$response?.headers?.["x-amz-bucket-region"];
  const remedy = REMEDIES[name] === "set region" && region
    ? `set region: ${region}`
    : REMEDIES[name];
  return new PermanentError(`${message}; ${remedy}`);
}
