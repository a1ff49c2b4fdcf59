/** Reads a request from JSON. protobufjs alone would ignore unknown fields. */
import protobuf from "protobufjs";
import { isMap } from "../../../base/mod.ts";
import { closestMatch, didYouMean } from "../../../base/config/mod.ts";
import { UsageError } from "../errors.ts";
import { readScalar, readTime } from "./scalars.ts";

/** Returns the encoded message. Throws UsageError with all errors. */
export function encodeRequest(type: protobuf.Type, json: string): Uint8Array {
  const errors: string[] = [];
  const fields = readMessage(type, parseJson(json), "", errors);
  if (errors.length > 0) throw new UsageError(errors.join("\n"));
  return type.encode(type.fromObject(fields)).finish();
}

/** Integers above 2^53 keep their digits. */
function parseJson(json: string): unknown {
  try {
    return JSON.parse(
      json.trim(),
      (_key, value: unknown, { source = "" }: { source?: string } = {}) =>
        !Number.isSafeInteger(value) && /^-?\d+$/.test(source) ? BigInt(source) : value,
    );
  } catch (error) {
    throw new UsageError(`invalid JSON: ${error instanceof Error ? error.message : error}`);
  }
}

function readMessage(
  type: protobuf.Type,
  value: unknown,
  path: string,
  errors: string[],
): Record<string, unknown> {
  const fields: Record<string, unknown> = {};
  if (!isMap(value)) {
    errors.push(`${path || "request"}: must be an object`);
    return fields;
  }
  for (const [name, item] of Object.entries(value)) {
    const fieldPath = path === "" ? name : `${path}.${name}`;
    const field = type.fieldsArray.find((one) => one.name === name);
    if (field === undefined) {
      errors.push(
        `${fieldPath}: unknown field${suggest(name, type.name, Object.keys(type.fields))}`,
      );
    } else if (item !== null) fields[name] = readField(field, item, fieldPath, errors);
  }
  for (const { oneof } of type.oneofsArray) {
    const given = oneof.filter((name) => Object.hasOwn(fields, name));
    if (given.length > 1) errors.push(`${path || "request"}: set only one of ${given.join(", ")}`);
  }
  return fields;
}

function readField(field: protobuf.Field, value: unknown, path: string, errors: string[]): unknown {
  if (field instanceof protobuf.MapField) {
    if (!isMap(value)) return void errors.push(`${path}: must be an object`);
    return Object.fromEntries(
      Object.entries(value).map(([key, item]) => {
        const read = readScalar(field.keyType, key);
        if ("expected" in read) errors.push(`${path}[${key}]: the key must be ${read.expected}`);
        return [key, readItem(field, item, `${path}[${key}]`, errors)];
      }),
    );
  }
  if (!field.repeated) return readItem(field, value, path, errors);
  if (!Array.isArray(value)) return void errors.push(`${path}: must be a list`);
  return value.map((item, i) => readItem(field, item, `${path}[${i}]`, errors));
}

function readItem(
  { resolvedType, type }: protobuf.Field,
  value: unknown,
  path: string,
  errors: string[],
): unknown {
  if (resolvedType instanceof protobuf.Enum) {
    const names = Object.keys(resolvedType.values);
    if (Number.isInteger(value) || (typeof value === "string" && names.includes(value))) {
      return value;
    }
    return void errors.push(
      `${path}: unknown value${suggest(String(value), resolvedType.name, names)}`,
    );
  }
  const time = isMap(value) ? undefined : readTime(type, String(value));
  if (resolvedType !== null && time === undefined) {
    return readMessage(resolvedType, value, path, errors);
  }
  const read = time ?? readScalar(type, value);
  return "value" in read ? read.value : void errors.push(`${path}: must be ${read.expected}`);
}

function suggest(name: string, typeName: string, names: readonly string[]): string {
  const containing = names.filter((one) => one.toLowerCase().includes(name.toLowerCase()));
  const match = containing.length === 1 ? containing[0] : closestMatch(name, names);
  return didYouMean(match) || `; ${typeName} has ${names.join(", ") || "no fields"}`;
}
