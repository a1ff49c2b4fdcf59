/**
 * Completes the file descriptors that protobufjs generates. They lack dependencies and the
 * `proto3_optional` flag, use relative type names, and name map entries differently than protoc:
 * clients that build types from reflection (grpcurl, Python) reject them.
 */
import { Buffer } from "node:buffer";
import descriptor from "protobufjs/ext/descriptor/index.js";
import type { IDescriptorProto, IFileDescriptorProto } from "protobufjs/ext/descriptor/index.js";

const { FileDescriptorProto } = descriptor;

/** Throws if a file refers to a type that none of the files declares. */
export function linkFiles(encoded: Iterable<Uint8Array>): Buffer[] {
  const files = new Map<string, IFileDescriptorProto>();
  for (const bytes of encoded) {
    const file: IFileDescriptorProto = FileDescriptorProto.toObject(
      FileDescriptorProto.decode(bytes),
    );
    if (!files.has(file.name ?? "")) files.set(file.name ?? "", file);
  }
  for (const file of files.values()) {
    file.messageType?.forEach(nameMapEntries);
    file.messageType?.forEach(markOptional);
  }
  const fileOfType = declarations(files.values());
  return [...files.values()].map((file) => {
    link(file, fileOfType);
    return Buffer.from(FileDescriptorProto.encode(FileDescriptorProto.fromObject(file)).finish());
  });
}

/** Names the entry type of `label_selector` LabelSelectorEntry, as protoc does. */
function nameMapEntries(message: IDescriptorProto): void {
  for (const nested of message.nestedType ?? []) {
    if (nested.options?.mapEntry !== true) {
      nameMapEntries(nested);
      continue;
    }
    for (const field of message.field ?? []) {
      if (field.typeName !== nested.name) continue;
      const camel = (field.name ?? "").replace(/(?:^|_)(.)/g, (_, letter) => letter.toUpperCase());
      nested.name = field.typeName = `${camel}Entry`;
    }
  }
}

/** An `optional` field is encoded as a oneof `_name` with one member, plus a flag. */
function markOptional(message: IDescriptorProto): void {
  for (const field of message.field ?? []) {
    const oneof = message.oneofDecl?.[field.oneofIndex ?? -1];
    if (oneof?.name === `_${field.name}`) Object.assign(field, { proto3Optional: true });
  }
  message.nestedType?.forEach(markOptional);
}

/** Maps the full name of each type to the name of its file. */
function declarations(files: Iterable<IFileDescriptorProto>): ReadonlyMap<string, string> {
  const fileOfType = new Map<string, string>();
  for (const { name = "", package: scope = "", messageType = [], enumType = [] } of files) {
    const declare = (prefix: string, types: readonly { readonly name?: string }[]) =>
      types.forEach((type) => fileOfType.set(`${prefix}.${type.name}`, name));
    const visit = (prefix: string, messages: readonly IDescriptorProto[]) => {
      declare(prefix, messages);
      for (const { name: message, nestedType = [], enumType: enums = [] } of messages) {
        declare(`${prefix}.${message}`, enums);
        visit(`${prefix}.${message}`, nestedType);
      }
    };
    declare(scope, enumType);
    visit(scope, messageType);
  }
  return fileOfType;
}

/** Makes type references absolute and adds the file's dependencies. */
function link(file: IFileDescriptorProto, fileOfType: ReadonlyMap<string, string>): void {
  const dependencies = new Set<string>();
  const absolute = (reference: string, scope: string): string => {
    const name = resolve(reference, scope, fileOfType);
    const declaringFile = fileOfType.get(name);
    if (declaringFile !== undefined && declaringFile !== file.name) dependencies.add(declaringFile);
    return `.${name}`;
  };
  const visit = (messages: readonly IDescriptorProto[], scope: string) => {
    for (const { name, field = [], nestedType = [] } of messages) {
      const own = `${scope}.${name}`;
      for (const one of field) if (one.typeName) one.typeName = absolute(one.typeName, own);
      visit(nestedType, own);
    }
  };
  const scope = file.package ?? "";
  visit(file.messageType ?? [], scope);
  for (const method of (file.service ?? []).flatMap((service) => service.method ?? [])) {
    method.inputType = absolute(method.inputType ?? "", scope);
    method.outputType = absolute(method.outputType ?? "", scope);
  }
  file.dependency = [...dependencies];
}

/** Resolves a relative name by protobuf's rule: from the innermost scope outwards. */
function resolve(
  reference: string,
  scope: string,
  fileOfType: ReadonlyMap<string, string>,
): string {
  if (reference.startsWith(".")) return reference.slice(1);
  const parts = scope.split(".");
  for (let depth = parts.length; depth >= 0; depth--) {
    const name = [...parts.slice(0, depth), reference].join(".");
    if (fileOfType.has(name)) return name;
  }
  throw new Error(`type ${reference} is not declared in ${scope} or above`);
}
