import * as z from "zod";
import { splitUrl } from "../../base/mod.ts";
import { parseTemplate } from "../../steps/options/template.ts";
import type { ValueRule } from "../../steps/options/value_rule.ts";
import { SINCE_OPTION } from "../../steps/servers/options.ts";
import { NATS_LIMITS } from "./limits.ts";
import { loginOptions } from "../../steps/login_options.ts";

const TOKEN = /^[^\s\p{Cc}.*>]+$/u;

export const SECRETS = /^(password|token|credentials|tls\.key)$/;

const URL_OPTION = z.string().refine(isUrl, {
  error: "must be a URL such as nats://queue:4222, or nats://a:4222,b:4222",
}).meta({ description: "`nats://HOST:PORT`, or `tls://…`; commas separate several hosts" });

const LOGIN = {
  ...loginOptions(),
  token: z.string().min(1).optional().meta({ description: "Token, in place of a password" }),
  credentials: z.string().min(1).optional().meta({
    description: "Content of a `.creds` file, or the seed of an NKey",
  }),
};

export const SOURCE_OPTIONS = z.strictObject({
  url: URL_OPTION,
  stream: z.string().regex(/^[^\s\p{Cc}.*>/\\]{1,255}$/u, { error: "must be the name of a stream" })
    .meta({ description: "Name of the stream" }),
  subject: z.string().refine(isFilter, { error: "must be a subject such as orders.eu or orders.>" })
    .optional().meta({ description: "Reads only this subject; can contain `*` and `>`" }),
  since: SINCE_OPTION,
  ...LOGIN,
});

export const SINK_OPTIONS = z.strictObject({
  url: URL_OPTION,
  subject: z.string().refine(isTemplate, {
    error: "must be a subject without wildcards, such as orders.eu",
  }).transform(parseTemplate).meta({
    holds: "template",
    description: "Subject of the messages; can contain `${…}`",
  }),
  ...LOGIN,
});

export type SourceOptions = z.output<typeof SOURCE_OPTIONS>;
export type SinkOptions = z.output<typeof SINK_OPTIONS>;
export type Connection = Omit<SinkOptions, "subject">;

export const ONE_TOKEN: ValueRule = {
  refuse(value) {
    if (/^(\$|_INBOX$)/.test(value)) return "is reserved for the subjects of NATS itself";
    if (TOKEN.test(value)) return undefined;
    return "is not one token: it has a dot, a wildcard or white space; replace that in the expression";
  },
};

function isUrl(url: string): boolean {
  const { hosts, path, query } = splitUrl(url);
  return /^(nats|tls):\/\//.test(url) && path + query === "" &&
    hosts.split(",").every((host) => URL.canParse(`http://${host}`));
}

function isFilter(subject: string): boolean {
  const tokens = subject.replace(/(?<=^|\.)>$/, "*").split(".");
  return subject.length <= NATS_LIMITS.subjectChars &&
    tokens.every((token) => token === "*" || TOKEN.test(token));
}

/** `checkTemplate` has a better message for an invalid expression. */
function isTemplate(text: string): boolean {
  const template = parseTemplate(text);
  const sample = template.sample("x");
  return template.error !== undefined || (isFilter(sample) && !/[*>]/.test(sample));
}
