import { source } from "../../steps/define_step.ts";
import { checkTls } from "../../steps/tls_option.ts";
import { SECRETS, SOURCE_OPTIONS } from "./options.ts";
import { earliestOffset, rewind } from "./position.ts";

export const NATS_SOURCE = source({
  name: "nats",
  summary: "Reads a stream of NATS JetStream, as a log or a work queue",
  details:
    `The data of a message becomes the payload, its subject \`record.type\`, and its time the event time. Headers become
metadata; commas join the values of a repeated one. A message with a header that is not UTF-8 becomes a dead letter.

The source needs
NATS 2.9. Its user must be allowed to publish to \`$JS.API.>\` and \`$JS.ACK.>\`, and to subscribe to \`_INBOX.>\`.

**With \`consumer\`, the stream is a [work queue](../queues.md#nats)**, and can have any retention. Without it, the stream is a log, and needs the
retention \`limits\`. The source then acknowledges nothing.

Source and sink try the servers of \`url\` in order. A URL can have a login, as in \`nats://USER:PASSWORD@HOST\` or \`nats://TOKEN@HOST\`.
\`domain\` changes the API to \`$JS.DOMAIN.API.>\`.

In a log, these events leave a [notice](../troubleshooting.md#input-that-has-vanished):

- **A limit or a purge deletes unread messages.** Reading continues at the oldest one. If they can have had other subjects than \`subject\`,
  a job warns instead, and exits with 4.
- **The stream is deleted and created again.** The new one is read from its start, with higher offsets.
- **The server loses its newest messages**, as in a power failure. Reading continues after the time of the last read message.

A message that is deleted from the middle of a stream, as by a limit per subject, gets a warning unless \`subject\` is set.`,
  example: `nats:
  url: nats://queue:4222
  stream: ORDERS
  subject: orders.eu`,
  secrets: SECRETS,
  options: SOURCE_OPTIONS,
  check: ({ tls }) => checkTls(tls, "tls"),
  input: ({ consumer }) => consumer === undefined ? "stable" : "transient",
  queue: { isUsed: ({ consumer }) => consumer !== undefined },
  exactlyOnce: { rewind, earliestOffset },
  create: (options, context) => ({
    async run(read) {
      const { consumer } = options;
      if (consumer !== undefined) {
        const { consume } = await import("./durable.ts");
        return await consume({ ...options, consumer }, context, read);
      }
      const { StreamReader } = await import("./reader.ts");
      await new StreamReader(options, context, read).run();
    },
  }),
});
