import { Buffer } from "node:buffer";
import * as z from "zod";
import { LOGIN_OPTIONS } from "../../steps/login_options.ts";
import { checkTemplate, template } from "../../steps/options/template.ts";
import type { ValueRule } from "../../steps/options/value_rule.ts";
import type { Finding, Written } from "../../steps/step.ts";
import { RABBITMQ_LIMITS } from "./limits.ts";
import { findUrlError } from "./url.ts";

const URL_OPTION = z.string().refine((url) => findUrlError(url) === undefined, {
  error: ({ input }) => findUrlError(String(input)),
}).meta({
  description: "`amqp://HOST:PORT/VHOST`, or `amqps://…` for TLS; commas separate several hosts",
});

const NAME = z.string().min(1).refine((it) => Buffer.byteLength(it) <= RABBITMQ_LIMITS.nameBytes, {
  error: `must have at most ${RABBITMQ_LIMITS.nameBytes} bytes`,
});

export const SOURCE_OPTIONS = z.strictObject({
  url: URL_OPTION,
  queue: NAME.meta({ description: "Name of a classic or quorum queue" }),
  ...LOGIN_OPTIONS,
});

export const SINK_OPTIONS = z.strictObject({
  url: URL_OPTION,
  queue: template().optional().meta({
    holds: "template",
    description: "Queue that gets the messages, in place of `exchange`; can contain `${…}`",
  }),
  exchange: NAME.optional().meta({ description: "Exchange that routes the messages" }),
  routingKey: template().optional().meta({
    holds: "template",
    description: "Routing key for `exchange`; can contain `${…}`, and is empty by default",
  }),
  ...LOGIN_OPTIONS,
});

export type SourceOptions = z.output<typeof SOURCE_OPTIONS>;
export type SinkOptions = z.output<typeof SINK_OPTIONS>;

export const PART_OF_KEY: ValueRule = {
  refuse: (value) =>
    /\p{Cc}/u.test(value) ? "has a control character; replace that in the expression" : undefined,
};

export function checkTarget({ queue, exchange, routingKey }: Written): Finding[] {
  const toError = (
    path: string,
    message: string,
  ): Finding[] => [{ severity: "error", path, message }];
  if (queue === undefined && exchange === undefined) {
    return toError("exchange", "is missing; set exchange, or queue");
  }
  if (queue !== undefined && (exchange ?? routingKey) !== undefined) {
    return toError("queue", "names the target itself; remove it, or exchange and routingKey");
  }
  return [...checkTemplate("queue", queue), ...checkTemplate("routingKey", routingKey)];
}
