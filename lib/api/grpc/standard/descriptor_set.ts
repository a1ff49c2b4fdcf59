/** The service definitions for clients in other languages, which need no .proto files then. */
import { type AnyDefinition, loadSync, type MessageTypeDefinition } from "@grpc/proto-loader";
import descriptor from "protobufjs/ext/descriptor/index.js";
import type { IFileDescriptorProto } from "protobufjs/ext/descriptor/index.js";
import { PROTO_DIR } from "../../../base/mod.ts";
import { linkFiles } from "./descriptors.ts";

const { FileDescriptorProto, FileDescriptorSet } = descriptor;

/** An encoded `FileDescriptorSet` of .proto files and their dependencies, which come first. */
export function descriptorSetOf(protoFiles: readonly string[]): Uint8Array {
  const definitions = loadSync([...protoFiles], { keepCase: true, includeDirs: [PROTO_DIR] });
  const encoded = new Set(Object.values(definitions).flatMap(filesOf));
  const files = new Map(
    linkFiles(encoded).map((bytes): [string, IFileDescriptorProto] => {
      const file = FileDescriptorProto.toObject(FileDescriptorProto.decode(bytes));
      return [file.name ?? "", file];
    }),
  );
  const sorted = new Set<IFileDescriptorProto>();
  const add = (name: string) => {
    const file = files.get(name);
    if (file === undefined || sorted.has(file)) return;
    file.dependency?.forEach(add);
    sorted.add(file);
  };
  for (const name of files.keys()) add(name);
  return FileDescriptorSet.encode(FileDescriptorSet.fromObject({ file: [...sorted] })).finish();
}

/** Those that declare a type; a service has none of its own. */
function filesOf(definition: AnyDefinition): readonly Uint8Array[] {
  return "fileDescriptorProtos" in definition
    ? (definition as MessageTypeDefinition<object, object>).fileDescriptorProtos
    : [];
}
