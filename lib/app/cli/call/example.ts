import protobuf from "protobufjs";
import { TIME_EXAMPLES } from "./scalars.ts";

/** Values for the fields that a node requires. Other fields get their default. */
const VALUES: Readonly<Record<string, unknown>> = {
  service_id: "vat-1",
  service_name: "vat",
  "ServiceIdentity.name": "vat",
  "ServiceIdentity.service_type": "SERVICE_TYPE_TRANSFORM",
  "LocalService.service_type": "SERVICE_TYPE_TRANSFORM",
  "RegisterSidecarRequest.sidecar_id": "sidecar-1",
  "SaveCheckpointRequest.data": "c3RhdGU=",
  source_id: "shop",
  host: "127.0.0.1",
  port: 7001,
  local_endpoint: "127.0.0.1:7001",
  sidecar_endpoint: "127.0.0.1:7000",
};

/** A message with all fields, but only the first of each oneof. */
export function exampleOf(type: protobuf.Type, parents: readonly protobuf.Type[] = []): unknown {
  if (parents.includes(type)) return {};
  const fields = type.fieldsArray.filter(({ name, partOf }) =>
    partOf === null || partOf.oneof[0] === name
  );
  return Object.fromEntries(fields.map((field) => {
    const known = VALUES[`${type.name}.${field.name}`] ?? VALUES[field.name];
    return [field.name, known ?? exampleOfField(field, [...parents, type])];
  }));
}

function exampleOfField(field: protobuf.Field, parents: readonly protobuf.Type[]): unknown {
  const item = exampleOfItem(field, parents);
  const isMessage = field.resolvedType instanceof protobuf.Type;
  if (field instanceof protobuf.MapField) {
    if (field.keyType !== "string") return { 0: item };
    return isMessage ? { key: item } : {};
  }
  if (!field.repeated) return item;
  return isMessage ? [item] : [];
}

function exampleOfItem(
  { type, resolvedType }: protobuf.Field,
  parents: readonly protobuf.Type[],
): unknown {
  if (resolvedType instanceof protobuf.Enum) return Object.keys(resolvedType.values)[0];
  if (resolvedType !== null) return TIME_EXAMPLES[type] ?? exampleOf(resolvedType, parents);
  if (type === "string" || type === "bytes") return "";
  return type === "bool" ? false : 0;
}
