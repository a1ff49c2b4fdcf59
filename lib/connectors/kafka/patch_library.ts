/** Works around defects of @platformatic/kafka 2.20. Check them when you upgrade it. */
import type { Socket } from "node:net";
import type * as Kafka from "@platformatic/kafka";
import { PlainTextGuard } from "./plain_text_guard.ts";

export async function importLibrary(): Promise<typeof Kafka> {
  const kafka = await import("@platformatic/kafka");
  patchLibrary(kafka);
  return kafka;
}

function patchLibrary({ Connection }: typeof Kafka): void {
  const connect = Connection.prototype.connect;
  Connection.prototype.connect = function (...args: Parameters<typeof connect>) {
    try {
      const result = connect.apply(this, args);
      containErrors(this.socket);
      if (this.context instanceof PlainTextGuard) {
        guardSocket(this.socket, `${this.host}:${this.port}`, this.context);
      }
      return result;
    } catch (error) {
      // For example an invalid key. The caller can be the listener of another socket.
      this.emit("error", error as Error);
    }
  };
}

/** The library has no hook between the connect of a socket and its first request, also to an advertised broker. */
function guardSocket(socket: Socket, name: string, guard: PlainTextGuard): void {
  const emit = socket.emit.bind(socket) as (...args: unknown[]) => boolean;
  socket.emit = (...args: unknown[]): boolean => {
    const refusal = args[0] === "connect" && guard.findRefusal(name, socket.remoteAddress);
    if (!refusal) return emit(...args);
    socket.destroy(refusal);
    return true;
  };
}

/**
 * The library works in the listeners of its sockets, and at times has none for `error`. What is thrown
 * there would end the process; it closes the connection instead.
 */
function containErrors(socket: Socket): void {
  const emit = socket.emit.bind(socket) as (...args: unknown[]) => boolean;
  socket.emit = (...args: unknown[]): boolean => {
    try {
      return emit(...args);
    } catch {
      socket.destroy();
      return true;
    }
  };
}
