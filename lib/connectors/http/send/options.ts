import * as z from "zod";
import { isJson } from "../../../model/record/mod.ts";
import { checkExpression } from "../../../steps/options/check_expression.ts";
import { checkOutput, OUTPUT_OPTIONS } from "../../../steps/options/output_options.ts";
import { jsonExpression } from "../../../steps/options/schema.ts";
import { checkTemplate } from "../../../steps/options/template.ts";
import type { Finding } from "../../../steps/step.ts";
import { checkHeaders, checkRequestTls, REQUEST_OPTIONS } from "../headers.ts";
import { checkOAuth2 } from "../oauth2.ts";
import { urlTemplate } from "../url_template.ts";
import { responseCondition, responseValue } from "./response_expression.ts";
import { checkLogin } from "../login.ts";

export const ITEMS = "${items}";
const NO_ENVELOPE =
  `must be JSON with ${ITEMS} in place of one value, such as '{"events": ${ITEMS}}'`;

const BODY = z.strictObject({
  item: jsonExpression().optional().meta({
    description: "Expression for the value that is sent for a record; its payload by default",
  }),
  action: jsonExpression().optional().meta({
    description: "Expression for a line before each item, with `batch: lines`",
  }),
  envelope: z.string({ error: NO_ENVELOPE }).refine(isEnvelope, { error: NO_ENVELOPE }).optional()
    .meta({
      holds: "own_template",
      description: "JSON with `${items}` in place of the list, with `batch: json`",
    }),
});

const RESPONSE = z.strictObject({
  items: responseValue().optional().meta({
    description: "Expression for a list with one result for each record, in their order",
  }),
  success: responseCondition().meta({
    description: "Condition under which a 2xx, or its item, counts as delivered",
  }),
  retry: responseCondition().optional().meta({
    description: "Condition under which the stage waits, and sends the records again",
  }),
  dead: responseCondition().optional().meta({
    description: "Condition under which another status than 2xx counts like 400",
  }),
  reason: responseValue().optional().meta({
    description: "Expression for the text of an error; the item or the body by default",
  }),
});

export const OPTIONS = z.strictObject({
  url: urlTemplate().meta({
    description: "Address that the requests go to; its path and query can have `${…}`",
  }),
  method: z.enum(["POST", "PUT", "PATCH"]).default("POST").meta({ description: "HTTP method" }),
  ...REQUEST_OPTIONS,
  batch: z.enum(["none", "json", "lines", "csv", "parquet"]).default("none").meta({
    description:
      "`none` for a request per record, `json` for a JSON list of records, `lines` for JSON lines; or a file",
  }),
  body: BODY.optional().meta({
    description: "[Template](../log-stores.md#the-body) for the body of a request",
  }),
  response: RESPONSE.optional().meta({
    description: "[Rules](../log-stores.md#the-response) that read the result from a response",
  }),
  halve: z.boolean().optional().meta({
    description:
      "Whether a [refused batch](../log-stores.md#a-refused-batch) is sent again in halves; by default it is, with a warning",
  }),
  ...OUTPUT_OPTIONS,
});

export type Options = z.output<typeof OPTIONS>;

export function isFile(batch: unknown): batch is "csv" | "parquet" {
  return batch === "csv" || batch === "parquet";
}

export function checkSinkOptions(written: Readonly<Record<string, unknown>>): Finding[] {
  return [
    ...checkTemplate("url", written.url),
    ...checkHeaders(written),
    ...checkLogin(written),
    ...checkRequestTls(written),
    ...checkOAuth2(written),
    ...checkOutput(written, written.batch ?? "none", "batch"),
    ...checkBody(written),
  ];
}

function checkBody({ body, batch = "none" }: Readonly<Record<string, unknown>>): Finding[] {
  if (body === undefined) return [];
  const { item, action, envelope } = body as Readonly<Record<string, unknown>>;
  const refuse = (path: string, message: string): Finding[] =>
    typeof batch === "string" ? [{ severity: "error", path, message }] : [];
  if (isFile(batch)) return refuse("body", `is not for batch: ${batch}; remove one of them`);
  return [
    ...action !== undefined && batch !== "lines" ? refuse("body.action", "needs batch: lines") : [],
    ...envelope !== undefined && batch !== "json"
      ? refuse("body.envelope", "needs batch: json")
      : [],
    ...checkExpression("body.item", item),
    ...checkExpression("body.action", action),
  ];
}

/** Within a string, the sample would not be JSON. */
function isEnvelope(text: string): boolean {
  const parts = text.split(ITEMS);
  return parts.length === 2 && isJson(parts.join('[""]'));
}
