import { sink } from "../../steps/define_step.ts";
import { checkTemplate } from "../../steps/options/template.ts";
import { checkTls } from "../../steps/tls_option.ts";
import { NATS_LIMITS } from "./limits.ts";
import { SECRETS, SINK_OPTIONS } from "./options.ts";
import { checkHeaders } from "./own_headers.ts";
import { valueRuleOf } from "./subjects.ts";

export const NATS_SINK = sink({
  name: "nats",
  summary: "Publishes records to NATS JetStream",
  details:
    `A stream must exist for the subject. A record is delivered when that stream has acknowledged it. The payload becomes the
data of the message. Metadata become headers, except for names that start with \`Nats-\`, which the server would obey.

\`Nats-Msg-Id\` is made of the record's id, subject and payload. So the server drops a record that is sent again within the stream's
duplicate window, 2 minutes by default. That includes a second run of the same job; a warning counts these records.

A message that is too large for the server or the stream becomes a dead letter, and so does one whose metadata cannot be a header.
A full stream that discards new messages blocks the stage. Later messages of the batch that still fit then pass the refused ones.

The value of a \`\${…}\` stays within one token. One with \`.\`, \`*\`, \`>\`, white space or a leading \`$\` makes a dead letter,
and so does a subject of more than ${NATS_LIMITS.subjectChars} characters. With \`allowDots: true\`, a value can have several tokens, so that
\`subject: out.\${record.type}\` relays the subjects of a \`nats\` source. No token can then start with \`$\` or \`_INBOX\`.`,
  example: `nats:
  url: nats://queue:4222
  subject: orders.\${record.json.region}`,
  secrets: SECRETS,
  options: SINK_OPTIONS,
  check: (
    written,
  ) => [
    ...checkTls(written.tls, "tls"),
    ...checkTemplate("subject", written.subject),
    ...checkHeaders(written),
  ],
  isBulk: true,
  identifiesRequests: true,
  target: { rules: (written) => ({ value: valueRuleOf(written) }) },
  async create(options, context) {
    const { NatsSink } = await import("./writer.ts");
    return new NatsSink(options, context);
  },
});
