/** Explains why a login has failed, and whether it needs a retry, a repair or a decision. */
import { explainTlsFailure, type TlsSettingNames } from "../../../base/credentials/mod.ts";
import {
  type ModeParameters,
  refuseCertificate,
  refuseWithoutTls,
} from "../../../steps/servers/unstated_mode.ts";
import { DecisionError, PermanentError } from "../../../steps/step.ts";
import { tlsSettingNames } from "../../../steps/tls_option.ts";
import { isLastingState, messageOf, sqlState } from "./errors.ts";
import type { SslMode, Target } from "./url.ts";

/** The text of the library's error. */
export const NO_TLS = "The server does not support SSL connections";
export const CLEAR_PASSWORD: string =
  "the server asks for the password in clear text, and the connection has no TLS; " +
  "use scram-sha-256 or TLS on the server, or add sslmode=disable to the URL to send it";

const TLS_NAMES: TlsSettingNames = {
  ca: "sslrootcert",
  pair: "sslcert and sslkey",
  insecure: "sslmode=require without sslrootcert",
};
const PARAMETERS: ModeParameters = {
  verified: "sslmode=verify-full&sslrootcert=FILE",
  unverified: "sslmode=require",
  plain: "sslmode=disable",
  verifiesName: true,
};
/** The server has no line in `pg_hba.conf` for this client, or one that rejects it. */
const NO_RULE = /pg_hba\.conf/;

/** `mode` is that of the connection. */
export function explainLogin(error: unknown, target: Target, mode: SslMode): Error {
  if (error instanceof PermanentError) return error;
  const isChosenByAddress = target.sslMode === undefined && mode !== "prefer";
  const decision = isChosenByAddress ? findDecision(error, target) : undefined;
  if (decision !== undefined) return decision;
  const message = messageOf(error);
  const state = sqlState(error);
  if (state !== undefined) {
    return new (isLastingState(state) ? PermanentError : Error)(`${message} [${state}]`);
  }
  const names = target.tls ? tlsSettingNames("tls") : TLS_NAMES;
  const failure = explainTlsFailure(message, "the server", names);
  const isLasting = message === NO_TLS || failure?.isLasting === true;
  return new (isLasting ? PermanentError : Error)(failure?.message ?? message);
}

/** Returns the refusal for an error that another `sslmode` can avoid. */
function findDecision(error: unknown, { options }: Target): DecisionError | undefined {
  const message = messageOf(error);
  const hasCa = options.has("sslrootcert");
  if (message === NO_TLS) {
    if (!hasCa) return refuseWithoutTls(PARAMETERS);
    return orPlain("the server offers no TLS, which sslrootcert needs; turn it on there");
  }
  if (sqlState(error) === "28000" && NO_RULE.test(message)) {
    return orPlain(`${message} [28000]; allow the login with TLS`);
  }
  const failure = explainTlsFailure(message, "the server", TLS_NAMES);
  if (failure === undefined) return undefined;
  const { distrust } = failure;
  if (distrust === undefined) return orPlain(failure.message);
  if (!hasCa) return refuseCertificate(distrust, PARAMETERS);
  const remedy = distrust.kind === "other_name"
    ? "add sslmode=verify-ca to the URL to accept any name"
    : "replace sslrootcert with sslmode=require to accept any server";
  return new DecisionError(
    `the certificate of the server is not trusted: ${distrust.text}; correct that, or ${remedy}`,
  );
}

function orPlain(text: string): DecisionError {
  return new DecisionError(
    `${text}, or add ${PARAMETERS.plain} to the URL to connect without encryption`,
  );
}
