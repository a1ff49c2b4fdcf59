/** The refusals of a database's client whose URL and options state no TLS mode. Each names the parameter to add. */
import type { Distrust } from "../../base/credentials/mod.ts";
import type { NamedOption } from "../../base/mod.ts";
import { DecisionError, PermanentError, StepUnavailableError } from "../step.ts";

/** Parameters of the URL, such as `sslmode=require`. */
export type ModeParameters = {
  /** Verifies the server with the CA in `FILE`. */
  readonly verified: string;
  /** Encrypts, and accepts any certificate. */
  readonly unverified: string;
  readonly plain: string;
  /** Whether `verified` checks the name of the server. Only then can the option `tls.ca` replace it. */
  readonly verifiesName: boolean;
};

export function refuseWithoutTls({ plain }: ModeParameters): DecisionError {
  return new DecisionError(
    "the server offers no TLS, which a public address needs; turn it on there, " +
      `or add ${plain} to the URL to connect without encryption`,
  );
}

export function refuseCertificate(
  { kind, text }: Distrust,
  { verified, unverified, verifiesName }: ModeParameters,
): DecisionError {
  const remedy = {
    unknown_issuer: `add ${verified} to the URL, with the certificate of its CA`,
    other_name: "connect by that name",
    invalid: "replace it on the server",
  }[kind];
  const options: NamedOption[] = kind === "unknown_issuer" && verifiesName
    ? [["tls.ca", "FILE"]]
    : [];
  return new DecisionError({
    text: `the certificate of the server is not trusted: ${text}; ${remedy}, ` +
      `or add ${unverified} to the URL to accept any server`,
    options,
  });
}

/**
 * Returns the error of a step that could connect to none of its hosts. A host that needs a decision counts most, since
 * the others can be standbys for good.
 */
export function toConnectError(text: string, causes: readonly unknown[]): StepUnavailableError {
  const decision = causes.find((it) => it instanceof DecisionError);
  if (decision !== undefined) {
    return new DecisionError({ text, options: decision.data.options, failureKind: "tls" });
  }
  return causes.every((it) => it instanceof PermanentError)
    ? new PermanentError({ text, failureKind: "login" })
    : new StepUnavailableError({ text, failureKind: "unreachable" });
}
