/** Frees closed connections to services. grpc-js does not show its sessions, so the patch applies to all. */
import http2 from "node:http2";
import { detachAfterClose } from "../../base/http2/mod.ts";

const connect = http2.connect;

http2.connect = ((...args: Parameters<typeof connect>) => {
  const session = connect(...args);
  return session.once("connect", () => detachAfterClose(session));
}) as typeof connect;
