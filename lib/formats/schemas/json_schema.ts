/** JSON with a schema. The payload stays as it is, and is validated before it is written. */
import { Buffer } from "node:buffer";
import { Ajv, type ErrorObject, type ValidateFunction } from "ajv";
import { Ajv2019 } from "ajv/dist/2019.js";
import { Ajv2020 } from "ajv/dist/2020.js";
import { parseJson } from "../../model/expressions/mod.ts";
import { type Field, type FieldType, RecordError } from "../../model/record/mod.ts";
import { type Codec, type Decoder, SchemaError, type SchemaText, ValueError } from "./codec.ts";
import { compilePattern } from "./json_pattern.ts";

type Schema = {
  readonly $schema?: string;
  readonly title?: string;
  readonly multipleOf?: number;
  readonly type?: string | readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly oneOf?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
};

const SCALARS: Readonly<Record<string, FieldType>> = {
  integer: { kind: "integer", bits: 64, isSigned: true },
  number: { kind: "decimal", start: "float" },
  string: { kind: "string" },
  boolean: { kind: "boolean" },
};

const BOUNDS = [["exclusiveMinimum", "minimum"], ["exclusiveMaximum", "maximum"]] as const;
const CONNECT_DECIMAL = "org.apache.kafka.connect.data.Decimal";

/** The last of `schemas` can refer to those before it. Throws SchemaError. */
export function jsonSchemaCodec(schemas: readonly SchemaText[]): Codec {
  const type = typeOf(parse(schemas.at(-1)?.text ?? ""));
  const decoder: Decoder = {
    type,
    read(input) {
      const json = input.string(input.end - input.at);
      if (parseJson(json) === undefined) throw new RecordError("it is not JSON");
      return json.trim();
    },
  };
  return {
    open: () => decoder,
    encoder() {
      const validate = compile(schemas);
      return {
        type,
        keepsAbsent: true,
        write(json, output) {
          if (!validate(JSON.parse(json))) throw errorOf(validate.errors?.[0]);
          output.text(json, Buffer.byteLength(json));
          return undefined;
        },
      };
    },
  };
}

function parse(text: string): Schema {
  try {
    return { ...JSON.parse(text, upgradeBounds) };
  } catch {
    throw new SchemaError("it is not JSON");
  }
}

/** In draft 4, `exclusiveMinimum` is a boolean that modifies `minimum`. Later it is the bound itself. */
function upgradeBounds(key: string, value: unknown): unknown {
  if (key === "properties" || typeof value !== "object" || value === null) return value;
  const schema = value as Record<string, unknown>;
  for (const [flag, bound] of BOUNDS) {
    if (typeof schema[flag] !== "boolean") continue;
    if (schema[flag] && typeof schema[bound] === "number") schema[flag] = schema[bound];
    else delete schema[flag];
  }
  return schema;
}

function compile(schemas: readonly SchemaText[]): ValidateFunction {
  const { $schema: draft = "" } = parse(schemas.at(-1)?.text ?? "");
  const Validator = draft.includes("2020-") ? Ajv2020 : draft.includes("2019-") ? Ajv2019 : Ajv;
  const ajv = new Validator({
    strict: false,
    validateSchema: false,
    validateFormats: false,
    logger: false,
    // `code` is only for validators that are written to files.
    code: { regExp: Object.assign((pattern: string) => compilePattern(pattern), { code: "" }) },
    // Otherwise 0.07 is no multiple of 0.01.
    multipleOfPrecision: 9,
  });
  // Draft 4 has it in place of `$id`.
  ajv.removeKeyword("id");
  try {
    for (const { name, text } of schemas.slice(0, -1)) ajv.addSchema(parse(text), name);
    return ajv.compile(parse(schemas.at(-1)?.text ?? ""));
  } catch (error) {
    throw new SchemaError((error as Error).message);
  }
}

function errorOf(error: ErrorObject | undefined): ValueError {
  const { instancePath = "", message = "is invalid", params = {} } = error ?? {};
  const path = instancePath.split("/").slice(1);
  const { additionalProperty, missingProperty } = params as Record<string, string | undefined>;
  if (missingProperty !== undefined) {
    return new ValueError("is missing", [...path, missingProperty]);
  }
  if (additionalProperty === undefined) return new ValueError(message, path);
  return new ValueError("is not in the schema", [...path, additionalProperty]);
}

/** The source does not validate, so every field can be null. */
function typeOf({ properties }: Schema): FieldType {
  if (typeof properties !== "object" || properties === null) return { kind: "json" };
  const fields = Object.entries(properties).map(([name, schema]): Field => {
    return { name, type: scalarOf(schema) ?? { kind: "json" }, isNullable: true };
  });
  return { kind: "object", fields };
}

function scalarOf(schema: Schema | undefined): FieldType | undefined {
  const branches = [schema?.oneOf ?? schema?.anyOf ?? schema].flat();
  const [only = "", other] = branches.flatMap((it) => it?.type ?? "").filter((it) => it !== "null");
  if (other !== undefined || !Object.hasOwn(SCALARS, only)) return undefined;
  // Any other number can have an exponent that no decimal column holds.
  const isDecimal = branches.some((it) => it?.title === CONNECT_DECIMAL || it?.multipleOf);
  return only === "number" && isDecimal ? { kind: "decimal" } : SCALARS[only];
}
