import * as z from "zod";
import { transform } from "../steps/define_step.ts";
import { stringOf } from "../model/record/mod.ts";
import { columnsIn } from "../steps/column_entries.ts";
import { fields, integer } from "../steps/options/schema.ts";
import { checkFields } from "../steps/options/field_paths.ts";
import { DecisionError, type Finding, type HiddenNames, type Written } from "../steps/step.ts";
import { reshapeHidden } from "./hidden_table.ts";
import { hideFields } from "./hide_fields.ts";
import { hiddenNamesOf, HIDING_SINCE, IGNORE_OPTION } from "./hiding_options.ts";
import { hmacSha256 } from "./hmac.ts";

type Mask = (value: string) => string;

const COLUMNS = z.array(z.string().regex(/.\../, "must be TABLE.COLUMN, such as customer.email"))
  .min(1).optional();

const PLAIN_HASH = "a hash without a secret can be reversed by trying all values";
const KEEP_VALUES = "to keep such hashes, use `sha256()` in a `set` step, as `help masking` shows";

export const MASK = transform({
  name: "mask",
  summary: "Hides personal data in fields of the JSON payload",
  details:
    `\`stars\` replaces every character by \`*\`, except the last \`keep\` ones; a value with fewer than twice as many
characters keeps none. \`hash\` replaces the value by its HMAC-SHA256 in hex. Null stays null. Numbers, lists and maps are masked as their JSON text.

A path goes through lists: \`contacts.email\` masks the email of every contact. [Masking](../masking.md) says how the
names are checked.`,
  example: `mask:
  fields: [email, customer.phone]
  with: hash
  secret: { env: MASK_SECRET }`,
  shorthand: "fields",
  secrets: /^secret$/,
  options: z.strictObject({
    fields: fields().optional().meta({ description: "Fields to mask in all records" }),
    columns: COLUMNS.meta({
      since: HIDING_SINCE,
      description: "Columns to mask in one table, such as `customer.email`, or in all: `*.email`",
    }),
    with: z.enum(["stars", "hash"]).default("stars").meta({ description: "How to mask them" }),
    keep: integer(0, 100).default(0).meta({
      description: "Number of characters at the end that `stars` keeps",
    }),
    secret: z.string().optional().meta({
      description: "Key of the hash. `hash` needs one that is not empty",
    }),
    clearColumns: COLUMNS.meta({
      since: HIDING_SINCE,
      description:
        "The unmasked columns of a table that [stops when it gains one](../masking.md#new-columns)",
    }),
    ignore: IGNORE_OPTION,
  }),
  check: checkMask,
  hides: { namesOf, needsFields: true },
  rows: {
    reshape: (shape, options, metadata) => reshapeHidden(shape, namesOf(options), metadata),
    addedFields: () => [],
    listsAllFields: ({ fields }) => fields === undefined,
    skips: ({ fields, columns = [] }, metadata) =>
      fields === undefined && columnsIn(columns, metadata).length === 0,
  },
  inspect: ({ with: kind, secret }) =>
    Promise.try(() => void (kind === "hash" && hashMask(secret))),
  create: (options, context) => {
    const mask = options.with === "stars" ? starsMask(options.keep) : hashMask(options.secret);
    const edit = (value: string): string => maskValue(value, mask);
    return hideFields({ names: namesOf(options), edit, editsKeys: true }, context);
  },
});

function namesOf(written: Written): HiddenNames {
  return { ...hiddenNamesOf(written), mergesValues: written.with !== "hash" };
}

function checkMask(written: Written): Finding[] {
  const findings = checkFields(written);
  const refuse = (path: string, message: string): void =>
    void findings.push({ severity: "error", path, message });
  if ((written.fields ?? written.columns ?? written.clearColumns) === undefined) {
    refuse("fields", "is missing; list the fields to mask, or set columns");
  }
  for (const option of ["columns", "clearColumns"]) {
    if (!hiddenNamesOf({ [option]: written[option] }).hasReference) continue;
    refuse(option, "cannot be a reference, since it is checked against the source; list the names");
  }
  if (written.with === "hash" && !written.secret) {
    refuse(
      "secret",
      `is missing, and ${PLAIN_HASH}; set \`secret: { env: NAME }\`, or ${KEEP_VALUES}`,
    );
  }
  return findings;
}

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

/** Throws DecisionError. A job runner passes a secret that it lacks as an empty variable. */
function hashMask(secret = ""): Mask {
  if (secret.trim() !== "") return hmacSha256(secret);
  throw new DecisionError(
    `secret must not be empty, since ${PLAIN_HASH}; give it a value, or ${KEEP_VALUES}`,
  );
}
