import type { SocketOwners } from "../../../base/owner/mod.ts";
import type { Socket, Sockets } from "./sockets.ts";

const REFUSAL = "belongs to another user; give all nodes the same cluster.secret";

/** Limits `inner` to the processes of this user and of root. A peer can propose any command, and gets all records. */
export function ownUserSockets(
  inner: Sockets,
  owners: Pick<SocketOwners, "isOwnClient" | "isForeignServer">,
): Sockets {
  return {
    ...inner,
    listen(at, accept, failed, share) {
      const onSocket = (socket: Socket): void => {
        if (owners.isOwnClient(socket)) return accept(socket);
        const address = socket.remoteAddress ?? "unknown";
        socket.destroy();
        failed(new Error(`${address}: the caller has closed its socket, or ${REFUSAL}`));
      };
      return inner.listen(at, onSocket, failed, share);
    },
    dial(to, ready) {
      const socket: Socket = inner.dial(to, () => {
        if (owners.isForeignServer(socket)) socket.destroy(new Error(`the node ${REFUSAL}`));
        else ready();
      });
      return socket;
    },
  };
}
