/** JSON with a schema. The payload stays as it is, and is validated before it is written. */
import { Buffer } from "node:buffer";
import { Ajv, type ErrorObject, type ValidateFunction } from "ajv";
import { Ajv2019 } from "ajv/dist/2019.js";
import { Ajv2020 } from "ajv/dist/2020.js";
import { parseJson } from "../../../model/expressions/mod.ts";
import { type Field, type FieldType, RecordError } from "../../../model/record/mod.ts";
import { type Codec, type Decoder, SchemaError, type SchemaText, ValueError } from "./codec.ts";

type Schema = {
  readonly $schema?: string;
  readonly type?: string | readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly oneOf?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
};

const SCALARS: Readonly<Record<string, FieldType>> = {
  integer: { kind: "integer", bits: 64, isSigned: true },
  number: { kind: "decimal" },
  string: { kind: "string" },
  boolean: { kind: "boolean" },
};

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
        },
      };
    },
  };
}

function parse(text: string): Schema {
  try {
    return { ...JSON.parse(text) };
  } catch {
    throw new SchemaError("it is not JSON");
  }
}

function compile(schemas: readonly SchemaText[]): ValidateFunction {
  const { $schema: draft = "" } = parse(schemas.at(-1)?.text ?? "");
  const Validator = draft.includes("2020-") ? Ajv2020 : draft.includes("2019-") ? Ajv2019 : Ajv;
  const ajv = new Validator({
    ...{ strict: false, validateSchema: false, validateFormats: false, logger: false },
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
    const [only = "", other] = [schema?.oneOf ?? schema?.anyOf ?? schema].flat()
      .flatMap((it) => it?.type ?? "").filter((name) => name !== "null");
    const isScalar = other === undefined && Object.hasOwn(SCALARS, only);
    return {
      name,
      type: isScalar ? SCALARS[only] as FieldType : { kind: "json" },
      isNullable: true,
    };
  });
  return { kind: "object", fields };
}
