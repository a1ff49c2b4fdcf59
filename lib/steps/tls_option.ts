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
import { type Finding, PermanentError, type Reporter, StepUnavailableError } from "./step.ts";

export const TLS_FIELDS = z.strictObject({
  ca: z.string().optional(),
  cert: z.string().optional(),
  key: z.string().optional(),
  serverName: z.string().regex(/^([\w-]+(\.[\w-]+)*|[\da-f]*:[\da-f]*:[\da-f:.]*)$/i, {
    error: "must be a host name or an IP address, without a scheme or a port",
  }).optional().meta({ since: 7 }),
  insecure: z.boolean().optional().meta({ since: 7 }),
});

export type TlsOptions = z.output<typeof TLS_FIELDS>;

/** `true` requires TLS with the defaults. `false` leaves the choice to the URL. */
export type TlsOption = TlsOptions | boolean;

/** The option of a client. `switchSince` is the feature version from which it can be a boolean. */
export function tlsOption(
  { since, switchSince }: { readonly since?: number | undefined; readonly switchSince?: number },
): z.ZodOptional<z.ZodType<TlsOption>> {
  return z.union([z.boolean().meta({ since: switchSince }), TLS_FIELDS], {
    error: "must be true, or a map with ca, cert and key",
  }).optional().meta({
    since,
    description:
      "`true` for TLS, or [`ca`, `cert`, `key`, `serverName` and `insecure`](../security.md#tls-of-steps)",
  });
}

/** The option of the steps that send HTTP requests, where it was only a map at first. */
export const HTTPS_OPTION: ReturnType<typeof tlsOption> = tlsOption({ since: 7, switchSince: 8 });

const NEEDS_HTTPS = "is true, but the URL starts with http:; use https:";
const NOT_ENCRYPTED = "does not encrypt a URL with http:; use https:";

/** Warns of a map at `path` beside a plain URL. `checkTls` cannot see a URL that comes from a reference. */
export function warnIfPlain(
  status: Reporter,
  { tls, url }: {
    readonly tls?: TlsOption | undefined;
    readonly url: string | readonly string[] | undefined;
  },
  path: string = "tls",
): void {
  const isPlain = typeof tls === "object" && [url].flat().some(isPlainHttp);
  status.report({
    kind: "warning",
    code: "connection_doubtful",
    key: path,
    text: isPlain ? `${path} ${NOT_ENCRYPTED}` : undefined,
  });
}

/** Returns the fields for requests to `url`. Throws PermanentError if the URL rules out the required TLS. */
export function httpsFieldsOf(
  tls: TlsOption | undefined,
  path: string,
  url: string | undefined,
): TlsOptions | undefined {
  if (tls === true && isPlainHttp(url)) throw new PermanentError(`${path} ${NEEDS_HTTPS}`);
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

/** `path` is that of the option, and `url` the address that it is for. */
export function checkTls(tls: unknown, path: string, url?: unknown): Finding[] {
  if (tls === true && isPlainHttp(url)) return [{ severity: "error", path, message: NEEDS_HTTPS }];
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
  if (isPlainHttp(url)) {
    findings.push({
      severity: "warning",
      path,
      message: NOT_ENCRYPTED,
    });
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

function isPlainHttp(url: unknown): boolean {
  return typeof url === "string" && /^\s*http:/i.test(url);
}

function isPem(text: string): boolean {
  return text.includes("-----BEGIN ");
}
