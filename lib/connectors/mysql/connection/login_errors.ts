/** Explains why a login has failed, and whether it needs a retry, a repair or a decision. */
import { explainTlsFailure, type TlsSettingNames } from "../../../base/credentials/mod.ts";
import {
  type ModeParameters,
  refuseCertificate,
  refuseWithoutTls,
} from "../../../steps/servers/unstated_mode.ts";
import { DecisionError, PermanentError } from "../../../steps/step.ts";
import { tlsSettingNames } from "../../../steps/tls_option.ts";
import { isLasting, messageOf } from "./errors.ts";
import type { Target } from "./url.ts";

const TLS_NAMES: TlsSettingNames = {
  ca: "ssl-ca",
  pair: "ssl-cert and ssl-key",
  insecure: "ssl-mode=required",
};
const PARAMETERS: ModeParameters = {
  verified: "ssl-ca=FILE",
  unverified: "ssl-mode=required",
  // Without TLS, the default plugin of MySQL encrypts the password with that key.
  plain: "ssl-mode=disabled&get-server-public-key=true",
  verifiesName: false,
};
const NO_PUBLIC_KEY = /allowPublicKeyRetrieval/;
const UNKNOWN_PLUGIN = /authentication using unknown plugin ([\w-]*)/;
const USE_KNOWN_PLUGIN = "use an account with caching_sha2_password or mysql_native_password";

export function lacksTls(error: unknown): boolean {
  return codeOf(error) === "HANDSHAKE_NO_SSL_SUPPORT";
}

/** For a certificate that the runtime has accepted by the name of its issuer alone. */
export function refuseUnproven(error: Error): DecisionError {
  return new DecisionError({
    text: `ssl-ca does not prove the identity of the server: ${error.message}; give it a ` +
      `certificate of X.509 version 3 from that CA, or set ${PARAMETERS.unverified} in the URL ` +
      "to accept any server",
  });
}

export function explainLogin(error: unknown, { sslMode, tls }: Target): Error {
  if (error instanceof PermanentError) return error;
  const message = messageOf(error);
  const failure = explainTlsFailure(
    message,
    "the server",
    tls ? tlsSettingNames("tls") : TLS_NAMES,
  );
  // Without a stated mode, only a public address has these two errors.
  if (sslMode === undefined && lacksTls(error)) return refuseWithoutTls(PARAMETERS);
  if (sslMode === undefined && failure?.distrust !== undefined) {
    return refuseCertificate(failure.distrust, PARAMETERS);
  }
  if (NO_PUBLIC_KEY.test(message)) {
    return new PermanentError(
      "the login needs TLS; turn it on, or add get-server-public-key=true to the URL",
    );
  }
  if (codeOf(error) === "MYSQL_CLEAR_PASSWORD_NOT_ENABLED") {
    return new PermanentError(
      "the server asks for the password in clear text (mysql_clear_password), which is not " +
        `supported; ${USE_KNOWN_PLUGIN}`,
    );
  }
  const plugin = UNKNOWN_PLUGIN.exec(message)?.[1];
  if (plugin !== undefined) {
    return new PermanentError(
      `the server asks for the authentication plugin ${plugin}, which is not supported; ${USE_KNOWN_PLUGIN}`,
    );
  }
  const isPermanent = isLasting(error) || lacksTls(error) || failure?.isLasting === true;
  return new (isPermanent ? PermanentError : Error)(failure?.message ?? message);
}

function codeOf(error: unknown): unknown {
  return (error as { code?: unknown } | undefined)?.code;
}
