/**
 * https: requests with the TLS settings that `fetch` lacks.
 *
 * In:  a request, the settings of a TLS client, and the variables for a proxy.
 * Out: a `Response`, or an agent for a library that uses `node:https`.
 * Owns: the connections of an agent, which close when they are idle.
 * Never: sends a byte of a request before the server is verified, or follows a redirect.
 */
export { ConnectError, VerifyingAgent } from "./agent.ts";
export { sendRequest } from "./send_request.ts";
