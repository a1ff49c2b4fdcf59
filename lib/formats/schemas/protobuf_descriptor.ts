/** Writes a `FileDescriptorProto` as a `.proto` file, with what matters for its messages. */
import descriptors from "protobufjs/ext/descriptor/index.js";

type Enum = { name: string; value: { name: string; number: number }[] };
type Field = {
  name: string;
  number: number;
  label: number;
  type: number;
  typeName: string;
  oneofIndex?: number;
  proto3Optional?: boolean;
  options?: { packed?: boolean };
};
type Message = {
  name: string;
  field: Field[];
  nestedType: Message[];
  enumType: Enum[];
  options?: { mapEntry?: boolean };
};
type File = {
  syntax?: string;
  package?: string;
  dependency: string[];
  messageType: Message[];
  enumType: Enum[];
};

/** By `FieldDescriptorProto.Type`, from 1. Messages and enums have a name. */
const SCALARS = ("double float int64 uint64 int32 fixed64 fixed32 bool string group - bytes " +
  "uint32 - sfixed32 sfixed64 sint32 sint64").split(" ");
const [REQUIRED, REPEATED] = [2, 3];

export function descriptorText(bytes: Uint8Array): string {
  const type = descriptors.FileDescriptorProto;
  const file = type.toObject(type.decode(bytes), { arrays: true }) as File;
  const { syntax = "proto2" } = file;
  if (!syntax.startsWith("proto")) throw new Error("descriptors with editions are not supported");
  return [
    `syntax = "${syntax}";`,
    file.package ? `package ${file.package};` : "",
    ...file.dependency.map((path) => `import ${JSON.stringify(path)};`),
    ...file.enumType.map(enumText),
    ...file.messageType.map((message) => messageText(message, syntax === "proto2")),
  ].join("\n");
}

function enumText({ name, value }: Enum): string {
  const values = value.map(({ name, number = 0 }) => `${name} = ${number};`);
  return `enum ${name} { option allow_alias = true; ${values.join(" ")} }`;
}

function messageText(message: Message, isProto2: boolean): string {
  const groups = Map.groupBy(
    message.field,
    (field) => field.oneofIndex === undefined || field.proto3Optional ? field : field.oneofIndex,
  );
  const fields = [...groups].map(([key, fields]) => {
    if (typeof key === "number") return `oneof oneof_${key} { ${fields.map(fieldText).join(" ")} }`;
    const optional = isProto2 || key.proto3Optional ? "optional" : "";
    const label = key.label === REPEATED
      ? "repeated"
      : key.label === REQUIRED
      ? "required"
      : optional;
    return `${label} ${fieldText(key)}`;
  });
  return [
    `message ${message.name} {`,
    message.options?.mapEntry ? "option map_entry = true;" : "",
    ...fields,
    ...message.enumType.map(enumText),
    ...message.nestedType.map((nested) => messageText(nested, isProto2)),
    "}",
  ].join("\n");
}

function fieldText({ name, number, type, typeName, options: { packed } = {} }: Field): string {
  const options = packed === undefined ? "" : ` [packed = ${packed}]`;
  return `${typeName ?? SCALARS[type - 1]} ${name} = ${number}${options};`;
}
