import protobuf from "protobufjs";
import { isMap } from "../../../base/mod.ts";

/**
 * The message as a plain value with its fields in the order of the .proto file; 64-bit numbers are
 * strings, enums names, and bytes base64.
 */
export function plainValue(type: protobuf.Type, bytes: Uint8Array): unknown {
  return inOrder(
    type,
    type.toObject(type.decode(bytes), {
      longs: String,
      enums: String,
      bytes: String,
      defaults: true,
      // Otherwise NaN and Infinity would become null.
      json: true,
    }),
  );
}

function inOrder(type: protobuf.Type | protobuf.Enum | null, value: unknown): unknown {
  if (!(type instanceof protobuf.Type) || !isMap(value)) return value;
  return Object.fromEntries(
    type.fieldsArray.filter(({ name }) => Object.hasOwn(value, name)).map((field) => {
      const member = value[field.name];
      if (Array.isArray(member)) {
        return [field.name, member.map((item) => inOrder(field.resolvedType, item))];
      }
      if (!(field instanceof protobuf.MapField) || !isMap(member)) {
        return [field.name, inOrder(field.resolvedType, member)];
      }
      const entries = Object.entries(member);
      return [
        field.name,
        Object.fromEntries(entries.map(([key, item]) => [key, inOrder(field.resolvedType, item)])),
      ];
    }),
  );
}
