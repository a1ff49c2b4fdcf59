import { sink } from "../../steps/define_step.ts";
import { LOGIN_SECRETS } from "../../steps/login_options.ts";
import { checkTls } from "../../steps/tls_option.ts";
import { RABBITMQ_LIMITS } from "./limits.ts";
import { checkTarget, PART_OF_KEY, SINK_OPTIONS } from "./options.ts";

export const RABBITMQ_SINK = sink({
  name: "rabbitmq",
  summary: "Publishes records to RabbitMQ",
  details:
    `The sink creates no exchange or queue. Messages are persistent, and a record is delivered
when the server has confirmed that its queues have it. A batch can arrive twice after a crash of the node, or with a warning
after a lost confirm.

The payload becomes the body. Metadata become headers with text values, apart from the properties that the source names \`amqp.…\`.
Headers that the server writes or routes by are left out, such as \`x-death\` and \`CC\`. No message gets an expiration.

- **A message that no queue takes is not delivered.** With a fixed routing key, the stage is blocked until a queue is bound.
- **An exchange of the type \`x-delayed-message\` takes every message with the metadata \`x-delay\`**, and routes it only later. To learn the type,
  the sink declares the exchange once, which the server logs as an error. Without the permission \`configure\`, such a message becomes a dead letter.
- **A full queue with \`reject-publish\` blocks the stage.** Later messages of the batch that still fit then pass the refused ones.
  Other queues of the exchange get the refused messages twice, and the first of them with each retry.
- **A memory or disk alarm blocks the stage**, which then continues without a repeat.
- **A message above the server's \`max_message_size\` becomes a dead letter.** So does one whose metadata have over ${RABBITMQ_LIMITS.headerBytes} bytes,
  or whose routing key has over ${RABBITMQ_LIMITS.nameBytes}.`,
  example: `rabbitmq:
  url: amqp://queue:5672
  exchange: orders
  routingKey: \${record.json.region}`,
  secrets: LOGIN_SECRETS,
  options: SINK_OPTIONS,
  check: (written) => [...checkTls(written.tls, "tls"), ...checkTarget(written)],
  isBulk: true,
  target: { rules: { value: PART_OF_KEY } },
  async create(options, context) {
    const { RabbitSink } = await import("./writer.ts");
    return new RabbitSink(options, context);
  },
});
