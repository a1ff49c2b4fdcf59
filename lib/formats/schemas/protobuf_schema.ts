/** Reads `.proto` files, as text or as descriptors in base64. */
import { Buffer } from "node:buffer";
import protobuf from "protobufjs";
import { SchemaError, type SchemaText } from "./codec.ts";
import { BUILT_IN } from "./protobuf_built_in.ts";
import { descriptorText } from "./protobuf_descriptor.ts";
import { type DecimalParams, decimalParamsOf, flattenOptions } from "./protobuf_options.ts";

export type ProtoType =
  | { readonly kind: "scalar"; readonly name: string }
  | { readonly kind: "enum"; readonly numbers: ReadonlyMap<string, number> }
  | ProtoMessage;

/** It can contain itself. */
export type ProtoMessage = {
  readonly kind: "message";
  /** With its package. */
  readonly name: string;
  readonly fields: ProtoField[];
  /** Of the one field that has this copy of `confluent.type.Decimal`. */
  readonly decimal?: DecimalParams | undefined;
};

export type ProtoField = {
  readonly name: string;
  readonly number: number;
  /** For a map, a message of key and value. */
  readonly type: ProtoType;
  /** `implicit`: a field that is not set has the zero of its type. */
  readonly form: "implicit" | "optional" | "required" | "repeated" | "packed" | "map";
  readonly oneof?: string | undefined;
};

/** A message with its place among those of its file. */
export type IndexedMessage = { readonly index: readonly number[]; readonly message: ProtoMessage };

/** The messages of the last of `schemas`, which can import those before it. Throws SchemaError. */
export function parseProtobuf(schemas: readonly SchemaText[]): IndexedMessage[] {
  try {
    const root = new protobuf.Root();
    const loaded = new Set<string>();
    let own: protobuf.Type[] = [];
    for (const { name, text } of schemas) own = load(root, name, text, loaded);
    // Extensions only define options, of files that are not loaded.
    root.deferred = [];
    root.resolveAll();
    const known = new Map<protobuf.Type, ProtoMessage>();
    const list = (types: readonly protobuf.Type[], outer: readonly number[]): IndexedMessage[] =>
      types.flatMap((type, i) => [
        { index: [...outer, i], message: messageOf(type, known) },
        ...list(typesIn(type), [...outer, i]),
      ]);
    return list(own, []);
  } catch (error) {
    throw new SchemaError((error as Error).message);
  }
}

/** Returns the outermost messages of the file, in their order. */
function load(
  root: protobuf.Root,
  name: string,
  text: string,
  loaded: Set<string>,
): protobuf.Type[] {
  if (loaded.has(name)) return [];
  loaded.add(name);
  const common = protobuf.common.get(name)?.nested;
  if (common !== undefined) {
    root.addJSON(common);
    return [];
  }
  const source = /^[\w+/]+=*$/.test(text) ? descriptorText(Buffer.from(text, "base64")) : text;
  const before = new Set(outermostTypes(root));
  const { imports = [], weakImports = [] } = protobuf.parse(flattenOptions(source), root, {
    keepCase: true,
  });
  const own = outermostTypes(root).filter((type) => !before.has(type));
  for (const path of [...imports, ...weakImports]) {
    const builtIn = BUILT_IN.get(path) ?? (protobuf.common.get(path) ? "" : undefined);
    if (builtIn !== undefined) load(root, path, builtIn, loaded);
  }
  return own;
}

function outermostTypes(namespace: protobuf.NamespaceBase): protobuf.Type[] {
  return namespace.nestedArray.flatMap((it) =>
    it instanceof protobuf.Type ? it : it instanceof protobuf.Namespace ? outermostTypes(it) : []
  );
}

/** Enums do not count in the index of a message. */
function typesIn({ nestedArray }: protobuf.Type): protobuf.Type[] {
  return nestedArray.filter((it) => it instanceof protobuf.Type);
}

function messageOf(type: protobuf.Type, known: Map<protobuf.Type, ProtoMessage>): ProtoMessage {
  let message = known.get(type);
  if (message !== undefined) return message;
  known.set(type, message = { kind: "message", name: type.fullName.slice(1), fields: [] });
  for (const field of type.fieldsArray) message.fields.push(fieldOf(field, known));
  return message;
}

function withParams(message: ProtoMessage, { parsedOptions }: protobuf.Field): ProtoMessage {
  if (message.name !== "confluent.type.Decimal") return message;
  return { ...message, decimal: decimalParamsOf(parsedOptions) };
}

function fieldOf(field: protobuf.Field, known: Map<protobuf.Type, ProtoMessage>): ProtoField {
  const { name, id: number, resolvedType: resolved, partOf } = field;
  if (field.delimited) throw new Error(`${name} is a group, which is not supported`);
  const type: ProtoType = resolved instanceof protobuf.Type
    ? withParams(messageOf(resolved, known), field)
    : resolved instanceof protobuf.Enum
    ? { kind: "enum", numbers: new Map(Object.entries(resolved.values)) }
    : { kind: "scalar", name: field.type };
  if (field instanceof protobuf.MapField) {
    const fields: ProtoField[] = [
      { name: "key", number: 1, type: { kind: "scalar", name: field.keyType }, form: "implicit" },
      { name: "value", number: 2, type, form: type.kind === "message" ? "optional" : "implicit" },
    ];
    return { name, number, type: { kind: "message", name, fields }, form: "map" };
  }
  if (field.repeated) {
    const canPack = type.kind !== "message" && field.type !== "string" && field.type !== "bytes";
    const isMap = resolved?.options?.map_entry === true;
    return {
      name,
      number,
      type,
      form: isMap ? "map" : canPack && field.packed ? "packed" : "repeated",
    };
  }
  const isOptional = field.hasPresence || type.kind === "message";
  const form = field.required ? "required" : isOptional ? "optional" : "implicit";
  return { name, number, type, form, oneof: partOf?.name };
}
