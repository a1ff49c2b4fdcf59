/** The options of the `poll` source. */
import * as z from "zod";
import { FORMAT_NAMES } from "../../../formats/formats.ts";
import { fieldPath, PAYLOAD } from "../../../steps/options/field_paths.ts";
import { FORMAT_OPTIONS } from "../../../formats/options/format_options.ts";
import { LOAD_CHECKS_OPTION } from "../../../steps/options/load_checks.ts";
import { asReference } from "../../../steps/options/reference.ts";
import {
  duration,
  durationBetween,
  encoding,
  field,
  integer,
  isMap,
} from "../../../steps/options/schema.ts";
import { HEADER_NAME, REQUEST_OPTIONS } from "../headers.ts";
import { isStart } from "./since.ts";
import { HTTP_URL } from "../url_template.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";

const path = () => field().transform(fieldPath);

/** Where a request has the cursor or number of its page. */
const TARGET = {
  parameter: z.string().min(1),
  in: z.enum(["query", "body", "header"]).optional(),
};

/** Calls `visit` for each value in `json` that is not a list or map, or that is a reference. */
export function visitLeaves(
  json: unknown,
  visit: (leaf: unknown, path: readonly string[]) => void,
  path: readonly string[] = [],
): void {
  if (typeof json !== "object" || json === null || asReference(json)) return visit(json, path);
  for (const [name, item] of Object.entries(json)) visitLeaves(item, visit, [...path, name]);
}

/** What the schema refuses and looks like a reference is resolved as one. */
const BODY = z.record(z.string(), z.unknown(), { error: "must be a map" }).check((context) =>
  visitLeaves(context.value, (input, path) => {
    if (asReference(input)) context.issues.push({ code: "custom", input, path: [...path] });
  })
);

const START_ERROR = "must be a time such as 2026-01-01T00:00:00Z, a date or a number";

export const TRUST_RESPONSE: z.ZodType<boolean | undefined> = z.boolean().optional().meta({
  since: 9,
  description:
    "Whether a response counts as complete, despite an error or a sign of more items in it",
});

export const POLL_OPTIONS = z.strictObject({
  url: HTTP_URL.meta({ description: "Address of the first page", holds: "own_template" }),
  method: z.enum(["GET", "POST"]).optional().meta({
    description: "`POST` if there is a `body`, else `GET`",
  }),
  body: BODY.optional().meta({
    holds: "own_template",
    description: "Sent as JSON, or as a form if `Content-Type` says so",
  }),
  format: z.enum(FORMAT_NAMES).exclude(["ndjson", "raw"]).optional().meta({
    description: "Format of the response; detected by default, else JSON",
  }),
  skipRows: FORMAT_OPTIONS.skipRows.meta({
    description: "Lines to ignore before CSV, such as a title",
  }),
  ...{
    delimiter: FORMAT_OPTIONS.delimiter,
    columns: FORMAT_OPTIONS.columns,
    header: FORMAT_OPTIONS.header,
  },
  sheet: FORMAT_OPTIONS.sheet,
  encoding: encoding().meta({
    description:
      "[Encoding](../formats.md#encodings) of the responses, in place of their `charset` or UTF-8",
  }),
  items: path().prefault(PAYLOAD).meta({
    description: "Field of the response with the list of records; `.` is the response itself",
  }),
  interval: durationBetween(10, 7 * 86_400_000).prefault("1m").meta({
    description: "Polling interval",
  }),
  next: path().optional().meta({
    description: "Field of the response with the URL of the next page",
  }),
  cursor: z.strictObject({
    field: path().optional(),
    itemField: path().optional(),
    header: z.string().regex(HEADER_NAME, { error: "must be the name of a header" }).optional(),
    ...TARGET,
  }).refine((it) => [it.field, it.itemField, it.header].filter(Boolean).length === 1, {
    error: "must have parameter, and one of field, itemField and header",
    when: isMap,
  }).optional().meta({
    description: "Field or header whose value asks for the next page, and its `parameter`",
  }),
  page: z.strictObject({ ...TARGET, start: integer(0, Number.MAX_SAFE_INTEGER) }).optional().meta({
    description: "The `parameter` for the number of a page, and the number at the `start`",
  }),
  offset: z.strictObject({ ...TARGET, start: integer(0, Number.MAX_SAFE_INTEGER).default(0) })
    .optional().meta({
      description: "The `parameter` for the number of items to skip; its `start` is 0",
    }),
  more: path().optional().meta({
    description: "Field of the response that is false on the last page",
  }),
  total: path().optional().meta({
    description: "Field of the response with the number of items on all pages",
  }),
  order: z.enum(["oldest_first", "newest_first"]).optional().meta({
    description: "Order of the items; without it, a new item on the first page blocks the source",
  }),
  since: z.strictObject({
    field: path().optional(),
    start: z.union([z.string(), z.number()], { error: START_ERROR }).transform(String)
      .refine(isStart, { error: START_ERROR }),
    overlap: duration().optional(),
  }).optional().meta({
    description: "Defines `${since}`: `start`, then the highest `field` minus `overlap`",
  }),
  resume: z.boolean().default(true).meta({
    description: "Whether a poll resumes where the previous one ended",
  }),
  maxPages: integer(1, HTTP_STEP_LIMITS.pollPagesMax).default(HTTP_STEP_LIMITS.pollPages).meta({
    description: "Pages of one poll",
  }),
  trustResponse: TRUST_RESPONSE,
  loadChecks: LOAD_CHECKS_OPTION.meta({
    since: 9,
    description: "With `--data-dir`: `none` accepts a target that has lost rows since the last run",
  }),
  ...REQUEST_OPTIONS,
});

export type PollOptions = z.output<typeof POLL_OPTIONS>;
