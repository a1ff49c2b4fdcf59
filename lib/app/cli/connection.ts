import type { Buffer } from "node:buffer";
import { ConveyorError } from "../../base/mod.ts";
import type { Address } from "../../base/config/mod.ts";
import { findOwnerToken, type OwnerToken } from "../../base/owner/mod.ts";
import {
  formatCertificates,
  type PemFile,
  readCertificates,
  readKeyPair,
} from "../../base/credentials/mod.ts";
import { UsageError } from "./errors.ts";
import { type FlagName, TLS_VARIABLES, TOKEN_FILE_VARIABLE, TOKEN_VARIABLE } from "./flags.ts";
import { type FileIo, type FlagFile, rereadFiles } from "./reread_files.ts";

/** How commands identify themselves to nodes, and nodes to them. Each use of a property reads its files again. */
export type Connection = {
  readonly token: string | undefined;
  /** Undefined to connect without TLS. */
  readonly tls: ClientCertificates | undefined;
  /** Returns the token that a node of this user has left for its commands. `token` wins over it. */
  readonly findOwnerToken?: (server: Address) => OwnerToken | undefined;
};

/** Contents of PEM files. */
export type ClientCertificates = {
  /** Undefined to accept public authorities. */
  readonly ca: Buffer | undefined;
  readonly cert: Buffer | undefined;
  readonly key: Buffer | undefined;
};

type FlagValues = ReadonlyMap<FlagName, readonly string[]>;
type ConnectionIo = FileIo & { readonly env: Readonly<Record<string, string>> };

/** Reads the connection flags, or else the environment. Throws UsageError for invalid ones. */
export function readConnection(flagValues: FlagValues, io: ConnectionIo): Connection {
  const fileOf = (flag: keyof typeof TLS_VARIABLES): FlagFile => ({
    flag,
    path: flagValues.get(flag)?.at(-1) || io.env[TLS_VARIABLES[flag]] || undefined,
  });
  const readTls = openCertificateFiles(
    [fileOf("tls-ca"), fileOf("tls-cert"), fileOf("tls-key")],
    io,
  );
  const readToken = openToken(flagValues, io);
  return {
    get token(): string | undefined {
      return readToken();
    },
    get tls(): ClientCertificates | undefined {
      return readTls();
    },
    findOwnerToken: (server) => findOwnerToken(server, io.env),
  };
}

/** Returns a function that reads the current certificates; undefined without any file. Throws UsageError. */
export function openCertificateFiles(
  files: readonly [ca: FlagFile, cert: FlagFile, key: FlagFile],
  io: FileIo,
): () => ClientCertificates | undefined {
  return rereadFiles(files, ([ca, cert, key]) => {
    if ((cert === undefined) !== (key === undefined)) {
      throw new UsageError(`--${files[1].flag} and --${files[2].flag}: are only useful together`);
    }
    return ca === undefined && cert === undefined ? undefined : parseFiles(ca, cert, key);
  }, io);
}

/** A flag wins over a variable. Of the two variables, the file wins. */
function openToken(flagValues: FlagValues, io: ConnectionIo): () => string | undefined {
  const given = flagValues.get("token")?.at(-1);
  const givenPath = flagValues.get("token-file")?.at(-1);
  if (given && givenPath) throw new UsageError("--token and --token-file: set only one of them");
  const path = given ? undefined : givenPath || io.env[TOKEN_FILE_VARIABLE] || undefined;
  return rereadFiles([{ flag: "token-file", path }], ([file]) => {
    const token = (file?.content ?? (given || io.env[TOKEN_VARIABLE] || undefined))?.trim();
    if (file !== undefined && token === "") throw new UsageError(`${file.path}: is empty`);
    if (token === undefined || !/[^!-~]/.test(token)) return token;
    throw new UsageError(
      `${file?.path ?? "--token"}: must be one word of printable ASCII characters`,
    );
  }, io);
}

/** Otherwise the handshake fails with an error that names no file. */
function parseFiles(ca?: PemFile, cert?: PemFile, key?: PemFile): ClientCertificates {
  try {
    const pair = cert && key && readKeyPair(cert, key);
    return { ca: ca && formatCertificates(readCertificates(ca)), cert: pair?.cert, key: pair?.key };
  } catch (error) {
    throw error instanceof ConveyorError ? new UsageError(error.message) : error;
  }
}
