import * as z from "zod";
import { parseTemplate } from "../../steps/options/template.ts";
import { SINCE_OPTION } from "../../steps/servers/options.ts";
import { LOGIN_OPTIONS } from "../../steps/login_options.ts";
import { HEADERS_OPTION } from "./own_headers.ts";
import { isUrlList } from "./servers.ts";
import { isFilter, isSubject, isTemplate, isToken } from "./subjects.ts";

export const SECRETS =
  /^(password|token|credentials|tls\.key|headers\.(.*authorization|.*(api-?key|token|secret|password).*))$/i;

const NAME = /^[^\s\p{Cc}.*>/\\]{1,255}$/u;

const URL_OPTION = z.string().refine(isUrlList, {
  error: "must be a URL such as nats://queue:4222, or nats://a:4222,nats://b:4222",
}).meta({ description: "`nats://HOST:PORT`, or `tls://…`; commas separate several servers" });

const LOGIN = {
  ...LOGIN_OPTIONS,
  token: z.string().min(1).optional().meta({ description: "Token, in place of a password" }),
  credentials: z.string().min(1).optional().meta({
    description: "Content of a `.creds` file, or the seed of an NKey",
  }),
  tlsFirst: z.boolean().optional().meta({
    description: "Starts with the TLS handshake, for a server with `handshake_first`",
  }),
  domain: z.string().refine(isToken, { error: "must be the name of a domain, such as hub" })
    .optional().meta({
      description: "JetStream domain, if it is not that of the server",
    }),
  inboxPrefix: z.string().refine(isSubject, {
    error: "must be a subject without wildcards, such as _INBOX_orders",
  }).optional().meta({
    description: "Prefix of the subjects for replies; `_INBOX` by default",
  }),
};

export const SOURCE_OPTIONS = z.strictObject({
  url: URL_OPTION,
  stream: z.string().regex(NAME, { error: "must be the name of a stream" })
    .meta({ description: "Name of the stream" }),
  consumer: z.string().regex(NAME, { error: "must be the name of a consumer, such as loader" })
    .optional().meta({
      description:
        "Durable consumer with which it reads the stream as a [work queue](../queues.md)",
    }),
  subject: z.string().refine(isFilter, { error: "must be a subject such as orders.eu or orders.>" })
    .optional().meta({ description: "Reads only this subject; can contain `*` and `>`" }),
  since: SINCE_OPTION,
  ...LOGIN,
});

export const SINK_OPTIONS = z.strictObject({
  url: URL_OPTION,
  subject: z.string().refine(isTemplate, {
    error: "must be a subject without wildcards, such as orders.eu",
  }).transform(parseTemplate).meta({
    holds: "template",
    description: "Subject of the messages; can contain `${…}`",
  }),
  allowDots: z.boolean().optional().meta({
    description: "Lets the value of a `${…}` have several tokens",
  }),
  headers: HEADERS_OPTION,
  ...LOGIN,
});

export type SourceOptions = z.output<typeof SOURCE_OPTIONS>;
export type SinkOptions = z.output<typeof SINK_OPTIONS>;
export type Connection = Omit<SinkOptions, "subject" | "allowDots" | "headers">;
