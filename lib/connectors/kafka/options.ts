/** How to connect to Kafka, for sources and sinks. */
import * as z from "zod";
import { parseAddress } from "../../base/config/mod.ts";
import type { Finding } from "../../steps/step.ts";
import { checkTls, TLS_FIELDS } from "../../steps/tls_option.ts";

const MECHANISMS = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"] as const;

const broker = z.string().refine((address) => (parseAddress(address)?.port ?? 0) > 0, {
  error: "must be host:port, such as kafka-1:9092",
});

export const TOPIC = z.string().regex(/^[\w.-]{1,249}$/, { error: "must be the name of a topic" });

export const CONNECTION = {
  brokers: z.array(broker).min(1).meta({
    description: "Addresses of some brokers, as `host:port`; the others are found through them",
  }),
  topic: TOPIC.meta({ description: "Name of the topic" }),
  tls: z.union([z.boolean(), TLS_FIELDS], {
    error: "must be true, or a map with ca, cert and key",
  }).default(false).meta({
    description:
      "Whether to use TLS, or [`ca`, `cert`, `key`, `serverName` and `insecure`](../security.md#tls-of-steps)",
  }),
  sasl: z.strictObject({
    mechanism: z.enum(MECHANISMS).default("SCRAM-SHA-512"),
    username: z.string().min(1),
    password: z.string().min(1),
  }).optional().meta({
    description: "Credentials: `username`, `password` and `mechanism`, which is `PLAIN`, " +
      "`SCRAM-SHA-256` or by default `SCRAM-SHA-512`",
  }),
};

export type Connection = z.output<z.ZodObject<typeof CONNECTION>>;

export const SECRETS = /^(sasl\.password|(registry\.)?tls\.key|registry\.(password|token))$/;

export function checkConnection({ tls, registry }: Readonly<Record<string, unknown>>): Finding[] {
  const written = (registry ?? {}) as Readonly<Record<string, unknown>>;
  const { tls: own, username, password } = written;
  const findings: Finding[] = [];
  if (password !== undefined && username === undefined) {
    findings.push({
      severity: "error",
      path: "username",
      message: "is missing; password needs it",
    });
  }
  for (
    const [references, schema] of [["references", "schema"], [
      "keyReferences",
      "keySchema",
    ]] as const
  ) {
    if (written[references] === undefined || written[schema] !== undefined) continue;
    findings.push({
      severity: "error",
      path: schema,
      message: `is missing; ${references} needs it`,
    });
  }
  return [
    ...checkTls(tls, "tls"),
    ...checkTls(own, "registry.tls"),
    ...findings.map((it) => ({ ...it, path: `registry.${it.path}` })),
  ];
}
