import * as z from "zod";
import { splitUrl } from "../../base/mod.ts";
import { parseTemplate } from "../../steps/options/template.ts";
import type { ValueRule } from "../../steps/options/value_rule.ts";
import { keyNames } from "../../steps/options/schema.ts";
import { loginOptions } from "../../steps/login_options.ts";

/** Other parameters would weaken the acks, or read files and credentials of the node. */
const PARAMETER =
  /^((replicaSet|authSource|directConnection|loadBalanced|retryWrites|appName|tls|ssl)=[^&]+|w=majority|authMechanism=(SCRAM-SHA-(1|256)|PLAIN|MONGODB-X509)|)$/i;

export const PARAMETERS =
  "replicaSet, authSource, directConnection, loadBalanced, retryWrites, appName, tls, " +
  "w=majority, and an authMechanism for a password or certificate";

const KEY_FIELD = z.string().regex(/^[^$.\p{Cc}][^.\p{Cc}]*$/u, {
  error: "must be the name of a top-level field, without a dot or a leading $",
});

export const OPTIONS = z.strictObject({
  url: z.string()
    .refine(isUrl, { error: "must be a URL with a database, such as mongodb://db/shop" })
    .refine((url) => splitUrl(url).query.split("&").every((it) => PARAMETER.test(it)), {
      error: `can have only the parameters ${PARAMETERS}`,
    })
    .meta({ description: "`mongodb://HOSTS/DATABASE`, or `mongodb+srv://…`" }),
  collection: z.string().refine(isTemplate, { error: "must be the name of a collection" })
    .transform(parseTemplate)
    .meta({ holds: "template", description: "Name of the collection; can contain `${…}`" }),
  key: keyNames(KEY_FIELD).meta({
    description: "Fields that identify a document, which a record then replaces",
  }),
  deletes: z.boolean().default(false).meta({
    description: "Whether deletes, truncates and tombstones are applied; needs `key`",
  }),
  ...loginOptions(),
}).refine(({ key, deletes }) => !deletes || key.length > 0, {
  path: ["key"],
  error: "is missing; deletes needs it",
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
    /^[^/\\. "$]+$/.test(path);
}

/** `checkTemplate` has a better message for an invalid expression. */
function isTemplate(text: string): boolean {
  const template = parseTemplate(text);
  return template.error !== undefined || /^(?!system\.|\.)[^$\p{Cc}]+$/u.test(template.sample("x"));
}
