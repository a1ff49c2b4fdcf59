/** The option `url` of the sink, whose path and query can have expressions. */
import * as z from "zod";
import { parseTemplate, type Template } from "../../steps/options/template.ts";
import type { ValueRule } from "../../steps/options/value_rule.ts";
import { HTTP_STEP_LIMITS } from "./limits.ts";

const NO_VARIABLES =
  "a variable is written `${env.NAME}` in a job; on a node, give the whole URL as `{ env: NAME }`";

export const HTTP_URL: z.ZodURL = z.url({
  protocol: /^https?$/,
  error: ({ input }) =>
    String(input).startsWith("${")
      ? NO_VARIABLES
      : "must be a URL such as https://example.com/orders",
});

/** Up to the end of the host. */
const ORIGIN = /^https?:\/\/[^/?#\\]+[/?]/i;

export function urlTemplate(): z.ZodType<Template, string> {
  const error = "can have ${…} only in its path and query, not in its host";
  const hasFixedHost = (url: string) => {
    const { fixed, texts: [start = ""] } = parseTemplate(url);
    return fixed !== undefined || ORIGIN.test(start.trim());
  };
  const isUrl = (url: string) => HTTP_URL.safeParse(parseTemplate(url).sample("x")).success;
  return z.string().refine(hasFixedHost, { error, abort: true })
    .refine(isUrl, { error: "must be a URL such as https://example.com/orders" })
    .transform((url) => parseTemplate(url.trim())).meta({ holds: "template" });
}

/** Proxies decode `%2F` before they resolve `..`, so encoding alone would not keep a value in its segment. */
export const URL_SEGMENT: ValueRule = {
  refuse(value) {
    const { urlValueChars } = HTTP_STEP_LIMITS;
    if (value.length > urlValueChars) return `is longer than ${urlValueChars} characters`;
    return /(^|[/\\])\.\.?($|[/\\;])/.test(value) ? "would lead to another path" : undefined;
  },
  encode: encodeURIComponent,
};
