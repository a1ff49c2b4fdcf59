import * as z from "zod";
import { splitUrl } from "../../base/mod.ts";
import { parseTemplate } from "../../steps/options/template.ts";
import type { ValueRule } from "../../steps/options/value_rule.ts";
import { keyNames } from "../../steps/options/schema.ts";
import { LOGIN_OPTIONS } from "../../steps/login_options.ts";
import { findRefusedParameters } from "./url_parameters.ts";

const DATABASE = /^[^/\\. "$]+$/;

const KEY_FIELD = z.string().regex(/^[^$.\p{Cc}][^.\p{Cc}]*$/u, {
  error: "must be the name of a top-level field, without a dot or a leading $",
});

export const OPTIONS = z.strictObject({
  url: z.string()
    .refine(isUrl, { error: "must be a URL such as mongodb://db/shop" })
    .meta({ description: "`mongodb://HOSTS/DATABASE`, or `mongodb+srv://…`" }),
  database: z.string().regex(DATABASE, { error: "must be the name of a database" }).optional()
    .meta({ description: "Name of the database; by default that in `url`" }),
  collection: z.string().refine(isTemplate, { error: "must be the name of a collection" })
    .transform(parseTemplate)
    .meta({ holds: "template", description: "Name of the collection; can contain `${…}`" }),
  key: keyNames(KEY_FIELD).meta({
    description: "Fields that identify a document, which a record then replaces",
  }),
  keepRow: z.enum(["first", "last"]).optional().meta({
    description:
      "Which document of a key stays, by default the last; `first` also keeps one that the collection has",
    since: 9,
  }),
  merge: z.boolean().default(false).meta({
    description: "Whether a document keeps the fields that its record lacks; needs `key`",
  }),
  deletes: z.boolean().default(false).meta({
    description: "Whether deletes, truncates and tombstones are applied; needs `key`",
  }),
  ...LOGIN_OPTIONS,
}).refine(({ key, deletes }) => !deletes || key.length > 0, {
  path: ["key"],
  error: "is missing; deletes needs it",
}).refine(({ key, merge }) => !merge || key.length > 0, {
  path: ["key"],
  error: "is missing; merge needs it",
}).refine(({ key, keepRow }) => keepRow === undefined || key.length > 0, {
  path: ["key"],
  error: "is missing; keepRow needs it",
}).refine(({ keepRow, merge, deletes }) => keepRow !== "first" || !(merge || deletes), {
  path: ["keepRow"],
  error: "cannot be combined with merge or deletes; remove one",
}).superRefine(({ url, database, tls }, context) => {
  if (!isUrl(url)) return;
  const hasCa = typeof tls === "object" && tls.ca !== undefined;
  const errors = findRefusedParameters(url, hasCa);
  if (database === undefined && splitUrl(url).path === "") {
    errors.push("has no database; set the option database");
  }
  for (const message of errors) context.addIssue({ code: "custom", path: ["url"], message });
});

export type Options = z.output<typeof OPTIONS>;

export const PART_OF_NAME: ValueRule = {
  refuse(value) {
    if (value.length > 120) return "is longer than 120 characters";
    return /[.$\p{Cc}]/u.test(value) ? "has a dot, a $ or a control character" : undefined;
  },
};

function isUrl(url: string): boolean {
  const { hosts, path } = splitUrl(url);
  return /^mongodb(\+srv)?:\/\//.test(url) && /^[\w.:,[\]-]+$/.test(hosts) &&
    (path === "" || DATABASE.test(path));
}

/** `checkTemplate` has a better message for an invalid expression. */
function isTemplate(text: string): boolean {
  const template = parseTemplate(text);
  return template.error !== undefined || /^(?!system\.|\.)[^$\p{Cc}]+$/u.test(template.sample("x"));
}
