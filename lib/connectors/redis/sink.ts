import { sink } from "../../steps/define_step.ts";
import { checkTemplate } from "../../steps/options/template.ts";
import { checkTls } from "../../steps/tls_option.ts";
import { PART_OF_KEY, SINK_OPTIONS } from "./options.ts";
import { LOGIN_SECRETS } from "../../steps/login_options.ts";

export const REDIS_SINK = sink({
  name: "redis",
  summary: "Adds records to a stream of Redis",
  details:
    `The fields of the payload become the fields of an entry. A string is written as it is, any other value as JSON, and null
is left out. A payload without such fields, as after [text](text.md), needs \`field\`; otherwise it becomes a dead letter.

A record is delivered when Redis has answered. It survives a crash of Redis only with \`appendonly yes\` and \`appendfsync always\`.
Redis gives each entry a new id, so a batch can arrive twice after a crash of the node, or with a warning after a lost answer.

The value of a \`\${…}\` may have no colon or brace.`,
  example: `redis:
  url: redis://cache:6379
  stream: orders`,
  secrets: LOGIN_SECRETS,
  options: SINK_OPTIONS,
  check: ({ tls, stream }) => [...checkTls(tls, "tls"), ...checkTemplate("stream", stream)],
  isBulk: true,
  target: { rules: { value: PART_OF_KEY } },
  async create(options, context) {
    const { RedisSink } = await import("./writer.ts");
    return new RedisSink(options, context);
  },
});
