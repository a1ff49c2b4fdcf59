/** The field `types` in a line of `--rejects`: the shape of its record. */
import * as z from "zod";
import { type Field, type FieldType, fromStoredShape, type Shape } from "../../model/record/mod.ts";

const TYPE: z.ZodType<FieldType> = z.lazy(() =>
  z.discriminatedUnion("kind", [
    z.object({
      kind: z.literal("integer"),
      bits: z.literal([8, 16, 32, 64]),
      isSigned: z.boolean(),
    }),
    z.object({
      kind: z.literal("decimal"),
      precision: z.int().optional(),
      scale: z.int().optional(),
    }),
    z.object({ kind: z.literal("float"), bits: z.literal([32, 64]) }),
    z.object({ kind: z.literal("bytes"), encoding: z.enum(["base64", "hex"]) }),
    z.object({ kind: z.literal("time"), precision: z.int() }),
    z.object({ kind: z.literal("timestamp"), hasZone: z.boolean(), precision: z.int() }),
    z.object({ kind: z.enum(["string", "boolean", "date", "uuid", "json"]) }),
    z.object({ kind: z.literal("list"), items: TYPE }),
    z.object({ kind: z.literal("object"), fields: z.array(FIELD) }),
  ]) as z.ZodType<FieldType>
);

/** Without `literal`, which would override a correction of the payload. */
const FIELD: z.ZodType<Field> = z.object({
  name: z.string(),
  type: TYPE,
  isNullable: z.boolean(),
  native: z.object({ dialect: z.string(), name: z.string() }).optional(),
  id: z.number().optional(),
});

export const REJECT_TYPES: z.ZodType<Shape> = z.object({
  fields: z.array(FIELD),
  key: z.array(z.string()),
  isPartial: z.boolean().optional(),
  quotients: z.array(z.string()).optional(),
}).transform(fromStoredShape);
