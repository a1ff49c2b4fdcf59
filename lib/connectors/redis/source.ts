import { source } from "../../steps/define_step.ts";
import { checkTls } from "../../steps/tls_option.ts";
import { checkGroupOptions, SOURCE_OPTIONS } from "./options.ts";
import { earliestOffset, rewind } from "./position.ts";
import { LOGIN_SECRETS } from "../../steps/login_options.ts";

export const REDIS_SOURCE = source({
  name: "redis",
  summary: "Reads a stream of Redis, as a log or a work queue",
  details:
    `\`XADD orders * id 7 city Oslo\` becomes \`{"id":"7","city":"Oslo"}\`, with the time of its id as the event time. All values are
strings, which [parse](parse.md) converts; a repeated name gets a list. With \`field\`, the payload is the value of that field, in
any format. An entry becomes a dead letter if it lacks \`field\`, or has another field that is not UTF-8.

The source needs Redis 7.

**With \`group\`, the stream is a [work queue](../queues.md#redis).** Without it, the stream is a log: the source deletes nothing, and needs the commands \`XINFO\`, \`XRANGE\`, \`XREAD\`, \`MULTI\` and \`EXEC\`.

Source and sink connect to one server, not to Sentinel or Redis Cluster.
\`url\` can have the parameters \`protocol\`, \`decode_responses\`, \`ssl_cert_reqs=required\` and \`ssl_check_hostname=true\`, which have no effect.

A log gets a [notice](../troubleshooting.md#input-that-has-vanished) if unread entries are trimmed or deleted, if the stream is deleted, or if
a failover loses entries that were read. Reading continues with what is there.`,
  example: `redis:
  url: redis://cache:6379
  stream: orders`,
  secrets: LOGIN_SECRETS,
  options: SOURCE_OPTIONS,
  check: (written) => [...checkTls(written.tls, "tls"), ...checkGroupOptions(written)],
  input: ({ group }) => group === undefined ? "stable" : "transient",
  queue: { isUsed: ({ group }) => group !== undefined },
  exactlyOnce: { rewind, earliestOffset },
  create: (options, context) => ({
    async run(read) {
      const { group } = options;
      if (group !== undefined) {
        const { consume } = await import("./group.ts");
        return await consume({ ...options, group }, context, read);
      }
      const { StreamReader } = await import("./reader.ts");
      await new StreamReader(options, context, read).run();
    },
  }),
});
