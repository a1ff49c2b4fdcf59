/**
 * http: health checks, metrics and records over HTTP, and what protects the sessions of browsers.
 *
 * In:  requests for `/livez`, `/readyz` and `/metrics`, and POST requests for paths that others add;
 *      functions that provide the responses.
 * Out: whether the process is alive, whether the node is ready, its metrics.
 * Owns: its connections and their limits (`HTTP_LIMITS`), sessions of browsers.
 * Never: reads a request body itself or changes state.
 */
export { HttpApi } from "./api/http_api.ts";
export { BrowserSessions } from "./browser_sessions.ts";
export type { HttpAccess } from "./client_identity.ts";
export { NodeUrls } from "./node_urls.ts";
export type { PageFile } from "./page.ts";
export { PostRoutes } from "./post_routes.ts";
export { checkReadiness } from "./readiness.ts";
export { type HttpServer, startHttpServer } from "./server.ts";
