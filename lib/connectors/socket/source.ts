import { source } from "../../steps/define_step.ts";
import { checkTls } from "../../steps/tls_option.ts";
import { SOCKET_LIMITS as LIMITS } from "./limits.ts";
import { OPTIONS } from "./options.ts";

export const SOCKET = source({
  name: "socket",
  summary: "Takes lines or syslog messages by TCP or UDP on every node",
  details: `Allow the address on each node, and send a message:

\`\`\`sh
CONVEYOR_STEPS__LISTEN=127.0.0.1:5140 conveyor-etl-router run --node-id 1 --pipelines pipelines
logger --tcp --server 127.0.0.1 --port 5140 "disk is full"
\`\`\`

This rule of rsyslog forwards all messages with their year and zone:

\`\`\`text
template(name="conveyor" type="string"
         string="<%pri%>1 %timestamp:::date-rfc3339% %hostname% %app-name% %procid% %msgid% %structured-data%%msg:::sp-if-no-1st-sp%%msg%\\n")
*.* action(type="omfwd" target="127.0.0.1" port="5140" protocol="tcp"
           TCP_Framing="octet-counted" template="conveyor"
           queue.type="LinkedList" queue.size="100000"
           action.resumeRetryCount="-1" action.resumeInterval="1")
\`\`\`

While the node restarts, rsyslog holds up to 100,000 messages in memory, and retries. Without the last two lines, it discards them.
**rsyslog damages JSON that has no tag before it**, since it takes the first key for one. Give such a sender a tag, or let it send to the node.

The source does not authenticate senders, also with \`tls\`; restrict them with a firewall. The metadata \`peer\` has the sender's IP address.
The messages of a connection keep their order.

## Formats

\`json\`, \`jsonl\` and \`ndjson\` need JSON in each line. \`text\` and \`raw\` are those of [\`file\`](file.md#formats), and \`syslog\` parses RFC 5424 and 3164.

Empty lines are left out. A datagram has any number of lines, or one syslog message. By TCP, a syslog message ends with a newline or a
null character, or follows its length. A null character also ends JSON by TCP, as in GELF.

With \`text\` and \`syslog\`, a byte that is not UTF-8 is written like \`<0xEB>\`, and a warning counts those records. Such JSON is a dead letter.

\`<28>1 2026-12-17T10:00:00Z web-1 backup 4711 - [disk name="sda"] disk is full\` becomes:

\`\`\`json
{
  "facility": "daemon",
  "severity": "warning",
  "time": "2026-12-17T10:00:00Z",
  "host": "web-1",
  "app": "backup",
  "process_id": "4711",
  "message_id": null,
  "structured_data": { "disk": { "name": "sda" } },
  "message": "disk is full"
}
\`\`\`

A missing part is null, and text that is not recognized stays whole in \`message\`. A repeated parameter becomes a list. \`time\` is also the
event time. Without a year, it is the last such time that is at most three days ahead. A time that the clocks skip gets the offset
from before their change.

### Devices

A header can lack its priority, host or tag. Its time can have a fraction and a year, or be in ISO 8601 with a \`T\`.

| Sender                                 | Result                                                                                                                 |
| -------------------------------------- | ---------------------------------------------------------------------------------------------------------------------- |
| Cisco IOS, IOS XR, NX-OS, ASA          | \`app\` is the tag, such as \`%LINK-3-UPDOWN\`; \`structured_data.cisco\` has \`counter\`, \`sequence\`, \`node\`, \`clock\`, \`zone\` |
| FortiGate                              | \`time\` and \`host\` come from its pairs, which all stay in \`message\`                                                     |
| Palo Alto, Meraki, CEF, LEEF, JSON     | all after the host is in \`message\`                                                                                     |
| Heroku                                 | \`message\` keeps a word in brackets at its start                                                                        |
| Python, MikroTik, Cisco without a time | without a header, all after the priority is in \`message\`                                                               |

If Cisco's name of a zone is unknown or ambiguous, such as CST or \`GMT+8\`, the option \`zone\` applies. A header with an uptime in place of a time
stays in \`message\`, and so does one after the header of a relay. [\`parse\`](parse.md#mixed-lines) gets the fields of a message, and reads syslog from other sources.

## What a sender can lose

**A sender gets no ack.** A message is safe once it is on disk, usually after milliseconds. If none may be lost, use the
[\`http\` source](http.md#source), or follow a [log file](../logs.md).

- **The pipeline is full.** Up to ${LIMITS.inboxRecords.toLocaleString("en")} messages or ${
    LIMITS.inboxBytes >> 20
  } MiB wait in memory. Then TCP senders
  have to wait. Datagrams are dropped, counted as skipped, and warned of.
- **A burst of datagrams exceeds the kernel's buffer.** On Linux, these are counted too. Those that the network loses are not.
  Linux limits the buffer to \`net.core.rmem_max\`, often 208 KiB. Set that to ${LIMITS.udpBufferBytes} on the host before the node starts.
  No buffer helps above [the steady rate of a node](../performance.md#syslog-by-udp).
- **The node crashes.** Nothing counts the messages that it had in memory.
- **A sender writes to a closed port or connection.** The node never sees those messages.

## Stops

When the node stops, or the source is edited or disabled, it closes its port and stores what it has received, also into a full pipeline.

- A connection that is quiet for 250 ms is reset, so the sender's next write fails.
- On a busy one, the source ends its own side, and reads until the sender closes.
- One that is still busy after ${
    LIMITS.drainMs / 1_000
  } s is reset, with a [notice](../troubleshooting.md#input-that-has-vanished).

A notice also counts the messages that are not on disk after ${
    LIMITS.storeMs / 1_000
  } s, or after ${LIMITS.stallMs / 1_000} s without progress.
Without a majority, or if the pipeline is deleted, only the node's log has it.

## Limits

A message above \`maxLineBytes\` becomes a dead letter with its beginning. So does one that a broken connection cuts.

A connection above \`maxConnections\` is closed at once, with a warning. So is one that takes all \`socket\` sources above ${
    100 * LIMITS.descriptorShare
  }% of the node's limit
of open files. Each connection takes at most \`maxLineBytes\` plus about 160 KiB for its input, and \`multiline\` up to twice its \`maxBytes\`.`,
  example: `socket:
  listen: 127.0.0.1:5140
  format: syslog`,
  secrets: /^tls\.key$/,
  options: OPTIONS,
  check: ({ tls }) => checkTls(tls, "tls"),
  input: () => "transient",
  whyCannotWait: ({ protocol }) =>
    protocol === "udp"
      ? "UDP datagrams are dropped"
      : "a sender can drop the messages that it cannot send",
  exactlyOnce: {},
  push: { drains: true },
  create: (options, context) => ({
    async run(read) {
      const { receive } = await import("./receive.ts");
      await receive(options, context, read);
    },
  }),
});
