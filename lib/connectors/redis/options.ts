import * as z from "zod";
import { durationBetween, integer } from "../../steps/options/schema.ts";
import { template } from "../../steps/options/template.ts";
import type { ValueRule } from "../../steps/options/value_rule.ts";
import { SINCE_OPTION } from "../../steps/servers/options.ts";
import { LOGIN_OPTIONS } from "../../steps/login_options.ts";
import type { Finding, Written } from "../../steps/step.ts";
import { findUrlError } from "./url.ts";

const URL_OPTION = z.string().refine((url) => findUrlError(url) === undefined, {
  error: ({ input }) => findUrlError(String(input)),
}).meta({ description: "`redis://HOST:PORT/DATABASE`, or `rediss://…` for TLS" });

const FIELD = z.string().min(1).optional().meta({
  description: "The field that holds the whole payload; the other fields are the metadata",
});

export const CLAIM_AFTER_MS = 30_000;

export const SOURCE_OPTIONS = z.strictObject({
  url: URL_OPTION,
  stream: z.string().min(1).max(200).meta({ description: "Key of the stream" }),
  field: FIELD,
  since: SINCE_OPTION,
  group: z.string().min(1).max(200).optional().meta({
    description: "Consumer group with which it reads the stream as a [work queue](../queues.md)",
  }),
  consumer: z.string().min(1).max(200).optional().meta({
    description: "Its name in the group; `conveyor-PIPELINE` by default",
  }),
  claimAfter: durationBetween(1_000, 7 * 24 * 3_600_000).optional().meta({
    description: `Time after which it takes an entry that another consumer has not acknowledged; ${
      CLAIM_AFTER_MS / 1_000
    }s by default`,
  }),
  delete: z.boolean().optional().meta({
    description: "Deletes each entry with its ack, also for other groups",
  }),
  ...LOGIN_OPTIONS,
});

export const SINK_OPTIONS = z.strictObject({
  url: URL_OPTION,
  stream: template().meta({
    holds: "template",
    description: "Key of the stream; can contain `${…}`",
  }),
  field: FIELD,
  maxLength: integer(1, Number.MAX_SAFE_INTEGER).optional().meta({
    description: "Trims the stream to about so many entries, also unread ones",
  }),
  ...LOGIN_OPTIONS,
});

export type SourceOptions = z.output<typeof SOURCE_OPTIONS>;
export type SinkOptions = z.output<typeof SINK_OPTIONS>;

export function checkGroupOptions(written: Written): Finding[] {
  return ["consumer", "claimAfter", "delete"]
    .filter((path) => written.group === undefined && path in written)
    .map((path) => ({ severity: "error", path, message: "needs group, such as loader" }));
}

export const PART_OF_KEY: ValueRule = {
  refuse: (value) =>
    /[:{}\p{Cc}]/u.test(value)
      ? "has a colon, a brace or a control character; replace that in the expression"
      : undefined,
};
