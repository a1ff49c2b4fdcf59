import * as z from "zod";
import { parseAddress } from "../../base/config/mod.ts";
import { MULTILINE } from "../../formats/options/multiline_option.ts";
import { isTimeZone } from "../../model/expressions/mod.ts";
import { integer } from "../../steps/options/schema.ts";
import { SOCKET_LIMITS as LIMITS } from "./limits.ts";

export const OPTIONS = z.strictObject({
  listen: z.string().refine((address) => (parseAddress(address)?.port ?? 0) > 0, {
    error: "must be host:port, such as 127.0.0.1:5140",
  }).meta({ description: "`HOST:PORT`, one of those in the node's setting `steps.listen`" }),
  protocol: z.enum(["tcp", "udp"]).default("tcp").meta({ description: "Transport protocol" }),
  format: z.enum(["json", "jsonl", "ndjson", "text", "raw", "syslog"]).default("json").meta({
    description: "[Format](#formats) of a line",
  }),
  zone: z.string().refine(isTimeZone, { error: "must be a time zone such as Europe/Berlin" })
    .optional().meta({ description: "Time zone of syslog times that have none; UTC by default" }),
  multiline: MULTILINE,
  tls: z.strictObject({ cert: z.string(), key: z.string() }).optional().meta({
    description: "`cert` and `key` with which a TCP source requires TLS",
  }),
  maxLineBytes: integer(1, LIMITS.lineBytesMax).default(LIMITS.lineBytes).meta({
    description: "Bytes of a line or message",
  }),
  maxConnections: integer(1, LIMITS.connectionsMax).default(LIMITS.connections).meta({
    description: "Open connections on each node",
  }),
}).refine(({ protocol, tls }) => protocol === "tcp" || tls === undefined, {
  path: ["tls"],
  error: "needs protocol: tcp",
}).refine(({ protocol, multiline }) => protocol === "tcp" || multiline === undefined, {
  path: ["multiline"],
  error: "needs protocol: tcp, since datagrams have no order",
});

export type Options = z.output<typeof OPTIONS>;
