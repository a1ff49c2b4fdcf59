import { Buffer } from "node:buffer";
import { STEP_LIMITS } from "../../base/mod.ts";
import { StepUnavailableError } from "../step.ts";

/** A request may have reached the service, which has closed the connection or run out of time. */
export class NoResponseError extends StepUnavailableError {}

/** Deno has no error codes for these. */
const NO_CONNECTION = /client error \(Connect\)|^Fetch failed/;

/** Returns the status, and a message for the case that it is an error. Fails with StepUnavailableError. */
export async function request(
  url: string,
  init: RequestInit,
  signal: AbortSignal,
): Promise<{ readonly status: number; readonly message: string }> {
  const { host } = new URL(url);
  const timeout = AbortSignal.timeout(STEP_LIMITS.callTimeoutMs);
  let response: Response;
  try {
    const signals = AbortSignal.any([signal, timeout]);
    response = await fetch(url, { ...init, redirect: "manual", signal: signals });
  } catch (error) {
    const { message } = error as Error;
    // Deno names all layers, from the request to the system call; the last one is the cause.
    const cause = message.split(": ").at(-1)?.replace(/ \(os error \d+\)$/, "");
    const Failure = NO_CONNECTION.test(message) ? StepUnavailableError : NoResponseError;
    throw new Failure(`${host} does not answer: ${cause}`);
  }
  const { status } = response;
  const text = await readStart(response);
  return { status, message: `${host} responded with ${status}${text && `: ${text}`}` };
}

/** The beginning of the body, for error messages. */
async function readStart(response: Response): Promise<string> {
  const parts: Uint8Array[] = [];
  let length = 0;
  try {
    for await (const part of response.body ?? []) {
      parts.push(part);
      length += part.length;
      if (length >= STEP_LIMITS.httpResponseBytes) break;
    }
  } catch {
    // The status is known, so that the rest does not matter.
  }
  const { httpResponseBytes } = STEP_LIMITS;
  return Buffer.concat(parts).subarray(0, httpResponseBytes).toString().trim().replaceAll(
    /\s+/g,
    " ",
  );
}
