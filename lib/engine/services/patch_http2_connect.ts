/** Frees closed connections to services. grpc-js does not show its sessions, so the patch applies to all. */
import http2 from "node:http2";
import { detachAfterClose } from "../../base/http2/mod.ts";

const connect = http2.connect;

http2.connect = ((...args: Parameters<typeof connect>) => {
  const session = connect(...args);
  const detach = (): void => detachAfterClose(session);
  // grpc-js removes all listeners of a session when the settings of the server arrive.
  return session.once("connect", detach).once("remoteSettings", () => queueMicrotask(detach));
}) as typeof connect;
