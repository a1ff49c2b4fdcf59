import { hash } from "node:crypto";
import * as z from "zod";
import { transform } from "../steps/define_step.ts";
import { stringOf, withoutFields } from "../model/record/mod.ts";
import { fields, integer } from "../steps/options/schema.ts";
import { checkFields, fieldPath } from "../steps/options/field_paths.ts";
import { editFields } from "./edit_fields.ts";
import { hmacSha256 } from "./hmac.ts";
import { reshapeEach } from "./transform_each.ts";

type Mask = (value: string) => string;

export const MASK = transform({
  name: "mask",
  since: 1,
  summary: "Hides personal data in fields of the JSON payload",
  details:
    `\`stars\` replaces every character by \`*\`, except the last \`keep\` ones; a value with fewer than twice as many
characters keeps none. \`hash\` replaces the value by its SHA-256 hash in hex, so that equal values stay equal and
can still be joined. Short or common values, such as phone numbers, can be found by trying all of them: set
\`secret\` to prevent that (HMAC-SHA256).

A path goes through lists: \`contacts.email\` masks the email of every contact. Null stays null, and
fields that a record does not have are ignored. Numbers, lists and maps are masked as their JSON text.
\`test\` and \`describe\` warn of a field that was in no record.`,
  example: `mask:
  fields: [email, customer.phone]
  with: hash
  secret: { env: MASK_SECRET }`,
  shorthand: "fields",
  secrets: /^secret$/,
  options: z.strictObject({
    fields: fields().meta({ description: "Fields to mask" }),
    with: z.enum(["stars", "hash"]).default("stars").meta({ description: "How to mask them" }),
    keep: integer(0, 100).default(0).meta({
      description: "Number of characters at the end that `stars` keeps",
    }),
    secret: z.string().default("").meta({
      description: "String that is hashed with each value, so that others cannot compute the hash",
    }),
  }),
  check: checkFields,
  rows: { reshape: (shape, { fields }) => withoutFields(shape, fields.map(fieldPath)) },
  create: ({ fields, with: kind, keep, secret }, context) => {
    const paths = fields.map(fieldPath);
    const mask: Mask = kind === "stars" ? starsMask(keep) : hashMask(secret);
    const edits = paths.map((path) => ({ path, edit: (value: string) => maskValue(value, mask) }));
    return reshapeEach(
      context,
      (shape) => withoutFields(shape, paths),
      (record, missing) => editFields(record, edits, missing),
    );
  },
});

function maskValue(json: string, mask: Mask): string {
  if (json === "null") return json;
  return JSON.stringify(mask(json.startsWith('"') ? stringOf(json) : json));
}

function starsMask(keep: number): Mask {
  return (value) => {
    const count = countCharacters(value);
    // A value that is hardly longer than what is kept would stay readable.
    if (keep === 0 || count < 2 * keep) return "*".repeat(count);
    return "*".repeat(count - keep) + [...value.slice(-2 * keep)].slice(-keep).join("");
  };
}

function countCharacters(value: string): number {
  if (!/[\ud800-\udbff]/.test(value)) return value.length;
  let count = 0;
  for (let at = 0; at < value.length; count++) at += (value.codePointAt(at) ?? 0) > 0xffff ? 2 : 1;
  return count;
}

function hashMask(secret: string): Mask {
  return secret === "" ? (value) => hash("sha256", value, "hex") : hmacSha256(secret);
}
