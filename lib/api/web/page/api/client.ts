import type { ApiError, Input, Output, RouteName } from "../../../http/api/contract.ts";
import { toRequest } from "../../../http/api/request.ts";
import { ROOT } from "../state/address.ts";
import { isSignedOut } from "../state/session.ts";
import { RequestError } from "./errors.ts";

/** Sends a request to the node that serves the page. Throws RequestError unless it succeeds. */
export async function call<Name extends RouteName>(
  route: Name,
  input: Input<Name>,
): Promise<Output<Name>> {
  return await (await send(route, input)).json();
}

/** As `call`, but returns the response as soon as it begins. */
export async function send<Name extends RouteName>(
  route: Name,
  input: Input<Name>,
  signal?: AbortSignal,
): Promise<Response> {
  const { method, url, body } = toRequest(route, input);
  const response = await fetch(ROOT + url.slice(1), {
    method,
    ...(signal !== undefined && { signal }),
    ...(body !== undefined && { body, headers: { "content-type": "application/json" } }),
  });
  if (response.status === 401) isSignedOut.value = true;
  if (!response.ok) throw new RequestError(response.status, await errorOf(response));
  return response;
}

/** A proxy between browser and node may send errors of its own. */
async function errorOf(response: Response): Promise<ApiError> {
  const text = await response.text();
  try {
    const body = JSON.parse(text);
    if (typeof body.error?.message === "string") return body;
  } catch {
    // Not from the API.
  }
  const message = `${response.status} ${response.statusText} ${text.slice(0, 200)}`.trim();
  return { error: { code: "unknown", message } };
}
