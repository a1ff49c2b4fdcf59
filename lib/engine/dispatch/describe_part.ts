import { hash } from "node:crypto";
import type { StepRecord } from "../../model/record/mod.ts";
import type { Part } from "../buffer/mod.ts";

/** 72 bits. Only the parts of one source record are compared. */
const DIGEST_CHARS = 12;

export function describePart({ idempotencyKey, payload, metadata }: StepRecord): Part {
  // The dead-letter sink can get the same payload from several stages.
  const failedStage = metadata.get("conveyor.stage") ?? "";
  const { id, digest } = toPart(idempotencyKey, hash("sha256", payload, "base64"));
  return { id, digest: digest + failedStage };
}

/** `payloadHash`: SHA-256 in Base64. */
export function toPart(idempotencyKey: Uint8Array, payloadHash: string): Part {
  const id = hash("sha256", idempotencyKey, "base64").slice(0, DIGEST_CHARS);
  return { id, digest: payloadHash.slice(0, DIGEST_CHARS) };
}
