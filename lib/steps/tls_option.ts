/** The option `tls` of all steps. */
import * as z from "zod";
import {
  type ClientTls,
  formatCertificates,
  readCertificates,
  readKeyPair,
  type TlsFailure,
  type TlsSettingNames,
} from "../base/credentials/mod.ts";
import { messageOf, type NamedOption } from "../base/mod.ts";
import { DecisionError, type Finding, PermanentError, StepUnavailableError } from "./step.ts";

export const TLS_FIELDS = z.strictObject({
  ca: z.string().optional(),
  cert: z.string().optional(),
  key: z.string().optional(),
  serverName: z.string().regex(/^([\w-]+(\.[\w-]+)*|[\da-f]*:[\da-f]*:[\da-f:.]*)$/i, {
    error: "must be a host name or an IP address, without a scheme or a port",
  }).optional(),
  insecure: z.boolean().optional(),
});

export type TlsOptions = z.output<typeof TLS_FIELDS>;

/** `true` requires TLS with the defaults. `false` leaves the choice to the URL; without one, it allows plain text. */
export type TlsOption = TlsOptions | boolean;

/** The option of a client. */
export const TLS_OPTION: z.ZodOptional<z.ZodType<TlsOption>> = z.union([z.boolean(), TLS_FIELDS], {
  error: "must be true, or a map with ca, cert and key",
}).optional().meta({
  description:
    "`true` for TLS, or [`ca`, `cert`, `key`, `serverName` and `insecure`](../security.md#tls-of-steps)",
});

const NOT_ENCRYPTED = "has no effect, since the URL starts with http:; use https:, or remove it";

/**
 * Returns the fields for requests to `url`, which can be a list. Throws DecisionError if a URL rules out TLS.
 * `checkTls` cannot see a URL that comes from a reference.
 */
export function httpsFieldsOf(
  tls: TlsOption | undefined,
  path: string,
  url: string | readonly string[] | undefined,
): TlsOptions | undefined {
  if (tls && hasPlainHttp(url)) throw new DecisionError(`${path} ${NOT_ENCRYPTED}`);
  return typeof tls === "object" ? tls : undefined;
}

/** Returns undefined unless the option `tls` asks for TLS. Throws as `toClientTls` does. */
export function requiredTls(tls: TlsOption | undefined): ClientTls | undefined {
  return tls ? toClientTls(tls === true ? {} : tls, "tls") : undefined;
}

const REMEDIES: readonly NamedOption[] = [["tls.ca", "FILE"], ["tls.cert", "FILE"], [
  "tls.serverName",
  "NAME",
], ["tls.insecure", "true"]];

/** For the option as a manifest has it. A reference does not count, since its value can be `false`. */
export function asksForTls(tls: unknown): boolean {
  if (typeof tls !== "object" || tls === null) return tls === true;
  return !("env" in tls || "file" in tls);
}

/** `path` is that of the option, and `url` the address that it is for. */
export function checkTls(tls: unknown, path: string, url?: unknown): Finding[] {
  if (asksForTls(tls) && hasPlainHttp(url)) {
    return [{ severity: "error", path, message: NOT_ENCRYPTED }];
  }
  if (typeof tls !== "object" || tls === null) return [];
  const findings = Object.entries(tls).flatMap(([name, value]): Finding[] => {
    if (!["ca", "cert"].includes(name) || typeof value !== "string" || isPem(value)) return [];
    const file = /^[\w./~-]{1,200}$/.test(value) ? value : "PATH";
    const message = `is not PEM text; to read a file, write \`${name}: { file: ${file} }\``;
    return [{ severity: "error", path: `${path}.${name}`, message }];
  });
  if ("cert" in tls !== "key" in tls) {
    const message = "is missing; a client certificate needs both cert and key";
    findings.push({
      severity: "error",
      path: `${path}.${"cert" in tls ? "key" : "cert"}`,
      message,
    });
  }
  if ("insecure" in tls && String(tls.insecure) !== "false") {
    const message =
      `accepts any certificate, so another server can read and change the data; set ${path}.ca instead`;
    findings.push({ severity: "warning", path: `${path}.insecure`, message });
  }
  return findings;
}

/** Throws PermanentError for a certificate or key that TLS would ignore, or refuse without its name. */
export function toClientTls(options: TlsOptions, path: string): ClientTls {
  const [ca, cert, key] = (["ca", "cert", "key"] as const).map((name) => {
    const content = options[name];
    if (content === undefined) return undefined;
    if (isPem(content)) return { path: `${path}.${name}`, content };
    throw new PermanentError(
      `${path}.${name} is not PEM text, which has a line -----BEGIN; to read a file, write { file: PATH }`,
    );
  });
  try {
    const pair = cert && key && readKeyPair(cert, key);
    return {
      ...options,
      ca: ca && `${formatCertificates(readCertificates(ca))}`,
      cert: pair?.cert.toString(),
      key: pair?.key.toString(),
    };
  } catch (error) {
    throw new PermanentError(messageOf(error));
  }
}

/** Another origin gets no client certificate, and is verified in full. It can have the same CA. */
export function forOtherOrigins({ ca }: ClientTls): ClientTls {
  return { ca, keepsDefaults: true };
}

export function tlsSettingNames(path: string): TlsSettingNames {
  return {
    ca: `${path}.ca`,
    pair: `${path}.cert and ${path}.key`,
    serverName: `${path}.serverName`,
    insecure: `${path}.insecure`,
  };
}

/** `text` contains the message of the failure. */
export function toTlsError(
  { remedies, isLasting }: TlsFailure,
  text: string,
): StepUnavailableError {
  const options = REMEDIES.filter(([name]) => remedies.some((it) => it.startsWith(name)));
  return new (isLasting ? PermanentError : StepUnavailableError)({
    text,
    options,
    failureKind: "tls",
  });
}

function hasPlainHttp(url: unknown): boolean {
  return [url].flat().some((it) => typeof it === "string" && /^\s*http:/i.test(it));
}

function isPem(text: string): boolean {
  return text.includes("-----BEGIN ");
}
