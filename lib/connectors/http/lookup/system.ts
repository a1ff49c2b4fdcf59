import * as z from "zod";
import { STEP_LIMITS } from "../../../base/mod.ts";
import type { LookupSystem } from "../../../transforms/lookup_systems/system.ts";
import { checkExpression, checkLiteral } from "../../../steps/options/check_expression.ts";
import { encoding, integer, jsonExpression } from "../../../steps/options/schema.ts";
import { checkTemplate } from "../../../steps/options/template.ts";
import {
  checkHeaders,
  checkRequestTls,
  inspectRequestTls,
  REQUEST_OPTIONS,
  REQUEST_SECRETS,
} from "../headers.ts";
import { checkOAuth2 } from "../oauth2.ts";
import { urlTemplate } from "../url_template.ts";
import { HttpFinder } from "./http_finder.ts";
import { checkLogin } from "../login.ts";

const OPTIONS = z.strictObject({
  url: urlTemplate().meta({
    description: "Address of the answer, with `${…}` for the key in its path or query",
  }),
  method: z.enum(["GET", "POST", "PUT"]).optional().meta({
    description: "HTTP method; `POST` with `body`, otherwise `GET`",
  }),
  body: jsonExpression().optional().meta({
    description: "Expression for the JSON that is sent",
  }),
  encoding: encoding().meta({
    since: 9,
    description: "[Encoding](../formats.md#encodings) of answers that are not UTF-8",
  }),
  ...REQUEST_OPTIONS,
  concurrency: integer(1, STEP_LIMITS.lookupRequestsMax).default(STEP_LIMITS.lookupRequests).meta({
    description: "Requests that a node sends at the same time",
  }),
}).refine(({ method, body }) => method !== "GET" || body === undefined, {
  path: ["method"],
  error: "cannot be GET with a body; use POST",
}).meta({ description: "`url` and further options of [an API](#an-api)" });

export const HTTP_LOOKUP: LookupSystem<z.output<typeof OPTIONS>> = {
  name: "http",
  options: OPTIONS,
  secrets: REQUEST_SECRETS,
  check: (written) => [
    ...checkTemplate("url", written.url),
    ...checkExpression("body", written.body),
    ...checkLiteral("body", written.body),
    ...checkHeaders(written),
    ...checkLogin(written),
    ...checkRequestTls(written),
    ...checkOAuth2(written),
  ],
  hasColumns: false,
  inspect: (options) => inspectRequestTls(options.url.sample("x"), options),
  open: (options, _match, context) => Promise.resolve(new HttpFinder(options, context)),
};
