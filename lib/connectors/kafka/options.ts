/** How to connect to Kafka, for sources and sinks. */
import * as z from "zod";
import { parseAddress } from "../../base/config/mod.ts";
import type { Finding, Written } from "../../steps/step.ts";
import { checkTls } from "../../steps/tls_option.ts";
import { LOGIN_OPTIONS } from "../../steps/login_options.ts";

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
  ...LOGIN_OPTIONS,
  mechanism: z.enum(MECHANISMS).default("SCRAM-SHA-512").meta({
    description: "SASL mechanism for `username` and `password`",
  }),
};

export type Connection = z.output<z.ZodObject<typeof CONNECTION>>;

export const SECRETS = /^(password|(registry\.)?tls\.key|registry\.(password|token))$/;

export function checkConnection(options: Written): Finding[] {
  const { tls, registry } = options;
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
    ...checkLogin(options),
    ...checkTls(tls, "tls"),
    ...checkTls(own, "registry.tls", written.url),
    ...findings.map((it) => ({ ...it, path: `registry.${it.path}` })),
  ];
}

function checkLogin(written: Written): Finding[] {
  const given = ["username", "password", "mechanism"].find((name) => written[name] !== undefined);
  if (given === undefined) return [];
  return ["username", "password"].filter((name) => written[name] === undefined)
    .map((path) => ({ severity: "error", path, message: `is missing; ${given} needs it` }));
}
