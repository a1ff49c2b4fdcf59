import type { AuditLog } from "../../../base/audit/mod.ts";
import type { Authenticator } from "../../../base/auth/mod.ts";
import type { TlsServerOptions } from "../../../base/credentials/mod.ts";

/** Who may call the server. */
export type GrpcAccess = {
  readonly authenticator: Authenticator;
  readonly audit: AuditLog;
  /** Returns a new token. */
  readonly createSecret: () => string;
  /** Without it, connections are not encrypted. */
  readonly tls: TlsServerOptions | undefined;
  /** A port is open to other machines without authentication. */
  readonly isInsecure?: boolean;
};
