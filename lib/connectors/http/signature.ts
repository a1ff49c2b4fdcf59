/** The signatures of webhooks. */
import { Buffer } from "node:buffer";
import { createHmac, timingSafeEqual } from "node:crypto";
import * as z from "zod";
import { type Millis, tryParseJson } from "../../base/mod.ts";
import { duration } from "../../steps/options/schema.ts";
import { type Finding, type HttpRequest, PermanentError } from "../../steps/step.ts";
import { RequestError } from "./body.ts";
import { headerName } from "./headers.ts";
import { HTTP_STEP_LIMITS } from "./limits.ts";

export const SIGNATURE_OPTIONS = z.strictObject({
  scheme: z.enum(["stripe", "slack", "standard"]).optional(),
  header: headerName().optional(),
  secret: z.string().min(1),
  previousSecret: z.string().optional(),
  maxAge: duration().optional(),
});

export type SignatureOptions = z.output<typeof SIGNATURE_OPTIONS>;

type Headers = HttpRequest["headers"];

/** What the headers of a request say about its body. */
export type Claim = {
  /** The one with the digests. */
  readonly header: string;
  /** HMAC-SHA256. A sender with several secrets sends one for each. */
  readonly digests: readonly Buffer[];
  /** Is signed before the body. */
  readonly prefix: string;
  readonly signedAt?: Millis;
  /** The same for all attempts to send an event. */
  readonly eventId?: string;
};

const SECONDS = /^\d{1,15}$/;
const DIGEST = /^(?:sha256=)?(?:([\da-f]{64})|([\w+/-]{43}=?))$/i;

export function checkSignatureOptions({ signature }: Readonly<Record<string, unknown>>): Finding[] {
  if (signature === undefined) return [];
  const { scheme, header, maxAge, secret } = Object(signature);
  // The whole option is a reference.
  if (secret === undefined) return [];
  const error = (
    path: string,
    message: string,
  ): Finding[] => [{ severity: "error", path, message }];
  if (scheme !== undefined) {
    return header === undefined ? [] : error("signature.header", "follows from scheme; remove it");
  }
  if (header === undefined) {
    return error("signature", "needs header, or scheme: stripe, slack or standard");
  }
  if (maxAge === undefined) return [];
  return error("signature.maxAge", "needs scheme, since a signature of the body has no time");
}

/** Throws RequestError if the request has no signature, so that its body need not be read. */
export function readClaim({ scheme, header = "" }: SignatureOptions, headers: Headers): Claim {
  switch (scheme) {
    case undefined:
      return readPlain(header, headers);
    case "stripe":
      return readStripe(headers);
    case "slack":
      return readSlack(headers);
    case "standard":
      return readStandard(headers);
  }
}

/** Throws RequestError. */
export function verifyClaim(
  { header, digests, prefix, signedAt }: Claim,
  body: Uint8Array,
  options: SignatureOptions,
  now: Millis,
): void {
  const isSigned = keysOf(options).some((key) => {
    const expected = createHmac("sha256", key).update(prefix, "latin1").update(body).digest();
    return digests.some((digest) => timingSafeEqual(digest, expected));
  });
  if (!isSigned) {
    throw new RequestError(
      401,
      `the signature in ${header} does not match the body; check that both sides have the same secret`,
    );
  }
  const { maxAge = HTTP_STEP_LIMITS.signatureAgeMs } = options;
  const ageMs = now - (signedAt ?? now);
  if (Math.abs(ageMs) <= maxAge) return;
  const age = `${Math.ceil(Math.abs(ageMs) / 1_000)} s ${ageMs > 0 ? "old" : "in the future"}`;
  throw new RequestError(
    401,
    `the signature is ${age}; the limit is ${
      maxAge / 1_000
    } s; check the clocks, or raise signature.maxAge`,
  );
}

/** The answer with which Slack verifies a new URL; undefined for an event. */
export function challengeOf({ scheme }: SignatureOptions, body: Uint8Array): string | undefined {
  if (scheme !== "slack") return undefined;
  const text = Buffer.from(body).toString();
  if (!text.includes('"url_verification"')) return undefined;
  const { type, challenge } = Object(tryParseJson(text));
  return type === "url_verification" && typeof challenge === "string" ? challenge : undefined;
}

/** Whether the body is the form with which Slack checks the certificate of a URL. It need not be signed. */
export function isCertificateCheck({ scheme }: SignatureOptions, body: Uint8Array): boolean {
  if (scheme !== "slack" || body.length > HTTP_STEP_LIMITS.certificateCheckBytes) return false;
  return /^([\w%.+-]+=[\w%.+-]*&)*ssl_check=1(&|$)/.test(Buffer.from(body).toString().trim());
}

/** Whether the request can be such a check, so that its body is read without a signature. */
export function mayCheckCertificate({ scheme }: SignatureOptions, headers: Headers): boolean {
  return scheme === "slack" &&
    Number(headers["content-length"]) <= HTTP_STEP_LIMITS.certificateCheckBytes;
}

/** Throws PermanentError if a resolved secret is a public key. */
export function refusePublicKeys(options: SignatureOptions): void {
  for (const name of ["secret", "previousSecret"] as const) {
    if (!/^\s*(v1a?,)?whpk_/.test(options[name] ?? "")) continue;
    throw new PermanentError(
      `signature.${name} is a public key, with which anyone could sign; only HMAC is supported, ` +
        "so give the sender's secret that starts with whsec_",
    );
  }
}

/** Anyone could sign with an empty key. */
function keysOf({ scheme, secret, previousSecret = "" }: SignatureOptions): Buffer[] {
  return [secret, previousSecret].flatMap((text) => {
    if (scheme !== "standard") return Buffer.from(text);
    // Supabase shows the version before the key. Polar signs with the text itself.
    const decoded = Buffer.from(text.replace(/^(v1,)?whsec_/, ""), "base64");
    return decoded.length > 0 ? [decoded, Buffer.from(text)] : [];
  }).filter(({ length }) => length > 0);
}

function readPlain(header: string, headers: Headers): Claim {
  const digests = toDigests([headers[header.toLowerCase()] ?? ""]);
  if (digests.length > 0) return { header, digests, prefix: "" };
  throw new RequestError(
    401,
    `the header ${header} must have the HMAC-SHA256 of the body, as hex or Base64`,
  );
}

function readStripe(headers: Headers): Claim {
  const items = (headers["stripe-signature"] ?? "").split(",").map((item) => item.trim());
  const [seconds = ""] = valuesAfter("t=", items);
  const digests = toDigests(valuesAfter("v1=", items));
  if (!SECONDS.test(seconds) || digests.length === 0) {
    throw new RequestError(401, "the header Stripe-Signature must be t=TIME,v1=SIGNATURE");
  }
  const signedAt = Number(seconds) * 1_000;
  return { header: "Stripe-Signature", digests, prefix: `${seconds}.`, signedAt };
}

function readSlack(headers: Headers): Claim {
  const seconds = headers["x-slack-request-timestamp"] ?? "";
  const digests = toDigests(valuesAfter("v0=", [headers["x-slack-signature"] ?? ""]));
  if (!SECONDS.test(seconds) || digests.length === 0) {
    throw new RequestError(
      401,
      "the request needs the headers X-Slack-Request-Timestamp and X-Slack-Signature: v0=SIGNATURE",
    );
  }
  const signedAt = Number(seconds) * 1_000;
  return { header: "X-Slack-Signature", digests, prefix: `v0:${seconds}:`, signedAt };
}

/** Svix sends the same headers under its own name. */
function readStandard(headers: Headers): Claim {
  const read = (name: string) => headers[`webhook-${name}`] ?? headers[`svix-${name}`] ?? "";
  const eventId = read("id");
  const seconds = read("timestamp");
  const digests = toDigests(valuesAfter("v1,", read("signature").split(" ")));
  if (eventId === "" || !SECONDS.test(seconds) || digests.length === 0) {
    throw new RequestError(
      401,
      "the request needs the headers Webhook-Id, Webhook-Timestamp and Webhook-Signature: v1,SIGNATURE",
    );
  }
  const prefix = `${eventId}.${seconds}.`;
  const signedAt = Number(seconds) * 1_000;
  return { header: "Webhook-Signature", digests, prefix, signedAt, eventId };
}

function valuesAfter(label: string, items: readonly string[]): string[] {
  return items.filter((item) => item.startsWith(label)).map((item) => item.slice(label.length));
}

/** Leaves out what is not 32 bytes as hex or Base64. */
function toDigests(texts: readonly string[]): Buffer[] {
  return texts.flatMap((text) => {
    const [, hex, base64] = DIGEST.exec(text) ?? [];
    if (hex !== undefined) return [Buffer.from(hex, "hex")];
    return base64 === undefined ? [] : [Buffer.from(base64, "base64")];
  });
}
