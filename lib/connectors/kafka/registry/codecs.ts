/** Makes the codec of a schema in a registry. */
import { avroCodec } from "../../../formats/schemas/avro.ts";
import {
  type Codec,
  type OnSkip,
  SchemaError,
  type SchemaText,
} from "../../../formats/schemas/codec.ts";
import { PermanentError } from "../../../steps/step.ts";
import type { RegistryClient, Schema } from "./client.ts";

/** The bytes before each value: a zero, and the id of its schema. */
export const HEADER_BYTES = 5;

/** `what` names the schema in errors. Throws StepUnavailableError. */
export async function codecOf(
  client: RegistryClient,
  schema: Schema,
  what: string,
  signal: AbortSignal,
  onSkip?: OnSkip,
): Promise<Codec> {
  const texts = [...await referencesOf(client, schema, signal), { name: "", text: schema.schema }];
  const create = await creatorOf(schema.schemaType ?? formatOf(schema.schema));
  return explaining(what, () => create(texts, onSkip));
}

/** Throws PermanentError in place of SchemaError. */
export function explaining<T>(what: string, use: () => T): T {
  try {
    return use();
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error;
    throw new PermanentError(`${what} cannot be used: ${error.message}`);
  }
}

/** For a schema in a manifest, and for registries that leave out the type. */
export function formatOf(text: string): "AVRO" | "PROTOBUF" | "JSON" {
  if (!/^\s*["[{]/.test(text)) return "PROTOBUF";
  try {
    const { $schema, properties, type } = JSON.parse(text);
    return ($schema ?? properties) !== undefined || type === "object" ? "JSON" : "AVRO";
  } catch {
    return "AVRO";
  }
}

/** The libraries of the other formats are loaded on first use. */
async function creatorOf(
  format: string,
): Promise<(schemas: readonly SchemaText[], onSkip?: OnSkip) => Codec> {
  if (format === "PROTOBUF") {
    return (await import("../../../formats/schemas/protobuf.ts")).protobufCodec;
  }
  if (format === "JSON") {
    return (await import("../../../formats/schemas/json_schema.ts")).jsonSchemaCodec;
  }
  return avroCodec;
}

/** Each comes after those that it refers to. */
export async function referencesOf(
  client: RegistryClient,
  { references }: Schema,
  signal: AbortSignal,
  seen: Set<string> = new Set(),
): Promise<SchemaText[]> {
  const texts: SchemaText[] = [];
  for (const { name, subject, version } of references ?? []) {
    if (seen.size === seen.add(name).size) continue;
    const found = await client.findVersion(subject, version, signal);
    if (found === undefined) {
      throw new PermanentError(
        `${client.name} lacks version ${version} of ${subject}, which a schema refers to`,
      );
    }
    texts.push(...await referencesOf(client, found, signal, seen), { name, text: found.schema });
  }
  return texts;
}
