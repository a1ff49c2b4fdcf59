import { Buffer, isUtf8 } from "node:buffer";
import type { MethodDefinition } from "@grpc/proto-loader";
import protobuf from "protobufjs";
import { ConveyorError, messageOf } from "../../../../base/mod.ts";

/** A method as the server sees it: `In` is the decoded request, `Out` the response to encode. */
export type Method<In, Out> = Pick<
  MethodDefinition<never, Out, In, unknown>,
  "path" | "requestDeserialize" | "responseSerialize"
>;

/**
 * Rejects strings that are not UTF-8, as proto3 requires. protobufjs replaces invalid bytes with
 * U+FFFD, so two different ids could become equal.
 */
class StrictReader extends protobuf.BufferReader {
  override string(): string {
    const start = this.pos;
    const value = super.string();
    if (!value.includes("\uFFFD")) return value;
    this.pos = start;
    if (!isUtf8(this.bytes())) throw new RangeError(`string at offset ${start} is not UTF-8`);
    return value;
  }
}

/** Throws `invalid_argument` if `bytes` is not a message of the method's request type. */
export function decodeRequest<In>(method: Method<In, never>, bytes: Buffer): In {
  try {
    // proto-loader passes its argument to protobufjs, which accepts a reader as well as bytes.
    return method.requestDeserialize(new StrictReader(bytes) as unknown as Buffer);
  } catch (error) {
    const reason = messageOf(error);
    const message = `request of ${method.path} is not a valid protobuf message: ${reason}`;
    throw new ConveyorError("invalid_argument", message);
  }
}

export function encodeResponse<Out>(method: Method<unknown, Out>, response: Out): Buffer {
  return method.responseSerialize(response);
}
