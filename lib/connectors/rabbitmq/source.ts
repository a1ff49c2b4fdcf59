import { source } from "../../steps/define_step.ts";
import { LOGIN_SECRETS } from "../../steps/login_options.ts";
import { checkTls } from "../../steps/tls_option.ts";
import { SOURCE_OPTIONS } from "./options.ts";

export const RABBITMQ_SOURCE = source({
  name: "rabbitmq",
  summary: "Consumes a queue of RabbitMQ",
  details:
    `[Work queues](../queues.md) says when a message is acknowledged or repeated, and [what the queue needs](../queues.md#rabbitmq).

The body becomes the payload, the routing key \`record.type\`, and the timestamp the event time. Headers become metadata: a list or
table as JSON, and bytes that are not UTF-8 in base64. So do these properties: \`amqp.contentType\`, \`amqp.contentEncoding\`,
\`amqp.messageId\`, \`amqp.correlationId\`, \`amqp.replyTo\`, \`amqp.type\`, \`amqp.appId\`, \`amqp.priority\` and \`amqp.timestamp\`.
A [compressed body](../queues.md#compressed-messages) is unpacked.

A message that is larger than a record is rejected, so the queue's dead-letter
exchange gets all of it.

Without a login, the user is \`guest\`. Without a path in \`url\`, the virtual host is \`/\`.`,
  example: `rabbitmq:
  url: amqp://queue:5672
  queue: jobs`,
  secrets: LOGIN_SECRETS,
  options: SOURCE_OPTIONS,
  check: ({ tls }) => checkTls(tls, "tls"),
  input: () => "transient",
  exactlyOnce: {},
  queue: { isUsed: () => true },
  create: (options, context) => ({
    async run(read) {
      const { consume } = await import("./queue.ts");
      await consume(options, context, read);
    },
  }),
});
