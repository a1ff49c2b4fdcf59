/**
 * Connects a function to the router. You need not change this folder.
 *
 * It registers the service, renews its lease with heartbeats, answers health checks, and finishes its
 * work before it stops. Environment variables:
 *
 * CONVEYOR_SERVER   nodes of the router, separated by commas; the default is 127.0.0.1:50051
 * CONVEYOR_TOKEN    token, if the router requires one
 * CONVEYOR_TOKEN_FILE or a file with it, which is read for each call
 * CONVEYOR_TLS__CA, CONVEYOR_TLS__CERT, CONVEYOR_TLS__KEY   files, if the router uses TLS
 * SERVICE_ADDR      where the router reaches this service; the default is 127.0.0.1 with a free port
 * SERVICE_TLS__CERT, SERVICE_TLS__KEY   files, to serve with TLS
 * SERVICE_TLS__CA   file, to accept only callers with a certificate of this authority
 */
export { Unavailable } from "./failures.ts";
export { ExactNumber, type Json } from "./payloads.ts";
export { runSink } from "./sink.ts";
export { runSource } from "./source.ts";
export { runTransform } from "./transform.ts";
