import { Buffer } from "node:buffer";
import { createPrivateKey, X509Certificate } from "node:crypto";
import { UsageError } from "./errors.ts";
import { type FlagName, TLS_VARIABLES, TOKEN_VARIABLE } from "./flags.ts";

/** How commands identify themselves to nodes, and nodes to them. */
export type Connection = {
  readonly token: string | undefined;
  /** Undefined to connect without TLS. */
  readonly tls: ClientCertificates | undefined;
};

/** Contents of PEM files. */
export type ClientCertificates = {
  /** Undefined to accept public authorities. */
  readonly ca: Buffer | undefined;
  readonly cert: Buffer | undefined;
  readonly key: Buffer | undefined;
};

/** Reads the connection flags, or else the environment. Throws UsageError for invalid ones. */
export function readConnection(
  flagValues: ReadonlyMap<FlagName, readonly string[]>,
  { env, readFile }: {
    readonly env: Readonly<Record<string, string>>;
    readonly readFile: (path: string) => string | undefined;
  },
): Connection {
  const valueOf = (flag: FlagName, variable: string) =>
    flagValues.get(flag)?.at(-1) || env[variable] || undefined;
  const pem = (flag: keyof typeof TLS_VARIABLES) => {
    const path = valueOf(flag, TLS_VARIABLES[flag]);
    if (path === undefined) return undefined;
    const content = readFile(path);
    if (content === undefined) throw new UsageError(`--${flag}: ${path} not found`);
    return Buffer.from(content);
  };
  const [ca, cert, key] = [pem("tls-ca"), pem("tls-cert"), pem("tls-key")];
  if ((cert === undefined) !== (key === undefined)) {
    throw new UsageError("--tls-cert and --tls-key: are only useful together");
  }
  if (cert !== undefined && key !== undefined && !isKeyPair(cert, key)) {
    throw new UsageError("--tls-cert and --tls-key: must be a certificate and its private key");
  }
  const token = valueOf("token", TOKEN_VARIABLE)?.trim();
  if (token !== undefined && /[^!-~]/.test(token)) {
    throw new UsageError("--token: must be one word of printable ASCII characters");
  }
  return { token, tls: ca === undefined && cert === undefined ? undefined : { ca, cert, key } };
}

/** Otherwise the handshake fails with an error that names neither file. */
function isKeyPair(cert: Buffer, key: Buffer): boolean {
  try {
    return new X509Certificate(cert).checkPrivateKey(createPrivateKey(key));
  } catch {
    return false;
  }
}
