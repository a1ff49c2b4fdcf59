/**
 * grpc-js rejects requests that are not gRPC with HTTP status 415, whose constant is missing in
 * Deno's `node:http2`: without this patch the status would be 200. Import it before starting a
 * server.
 */
import { constants } from "node:http2";

const { HTTP_STATUS_UNSUPPORTED_MEDIA_TYPE: existing } = constants as Partial<typeof constants>;
if (existing === undefined) {
  Object.assign(constants, { HTTP_STATUS_UNSUPPORTED_MEDIA_TYPE: 415 });
}
