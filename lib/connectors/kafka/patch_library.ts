/** Works around defects of @platformatic/kafka 2.15. Check them when you upgrade it. */
import type { Socket } from "node:net";
import type * as Kafka from "@platformatic/kafka";
// In the bundle, `import()` of a CommonJS module has no named exports.
import { Ajv2020 } from "ajv/dist/2020.js";
import { PlainTextGuard } from "./plain_text_guard.ts";

/** The library compiles 40 validators as it loads, which takes longer than all its modules, and uses few of them. */
export async function importLibrary(): Promise<typeof Kafka> {
  const { prototype } = Ajv2020;
  const { compile } = prototype;
  prototype.compile = function (this: typeof prototype, schema: never) {
    // Only the library is strict. Other schemas can be compiled meanwhile.
    if (this.opts.strict !== true) return compile.call(this, schema);
    let compiled: ReturnType<typeof compile> | undefined;
    const validate = (value: unknown): unknown => (compiled ??= compile.call(this, schema))(value);
    return Object.defineProperty(validate, "errors", { get: () => compiled?.errors });
  } as never;
  try {
    const kafka = await import("@platformatic/kafka");
    patchLibrary(kafka);
    return kafka;
  } finally {
    prototype.compile = compile;
  }
}

function patchLibrary({ Connection, Writer }: typeof Kafka): void {
  // The library shifts by 31 bits, which changes timestamps that are 25 days from the first of a batch.
  Writer.prototype.appendVarInt64 = function (value: bigint, append?: boolean) {
    return this.appendUnsignedVarInt64((value << 1n) ^ (value >> 63n), append);
  };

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
