/** The message of every TLS client for a failed handshake. Libraries pass on only the text of its error. */
import { findUnusableCertFile } from "./authorities.ts";

/** The names of a client's settings, such as `tls.ca` or `--check-ca`. */
export type TlsSettingNames = {
  readonly ca: string;
  /** The options for the client's certificate and key. */
  readonly pair: string;
  readonly serverName?: string;
  /** What turns off the check. */
  readonly insecure?: string;
};

export type Distrust = {
  readonly kind: "unknown_issuer" | "other_name" | "invalid";
  readonly text: string;
};

export type TlsFailure = {
  readonly message: string;
  /** What is wrong with the server's certificate, without a remedy. Undefined for other failures. */
  readonly distrust?: Distrust;
  /** Whether it repeats until a certificate or a setting changes. */
  readonly isLasting: boolean;
  /** The values of `TlsSettingNames` that the message proposes. */
  readonly remedies: readonly string[];
};

const UNKNOWN_ISSUER =
  /self.signed cert|unable to (verify the|get .*issuer)|UnknownIssuer|CaUsedAsEndEntity|the CA has not signed it(?!, or)/;
const OTHER_NAME = /(?:does not match certificate's altnames:|certificate is only valid for) (.*)/;
const INVALID =
  /invalid (?:server|peer) certificate: (.*)|(certificate (?:has expired|is not yet valid))/;
/** `fetch` has only codes for these. */
const FETCH_PROBLEMS: readonly (readonly [code: RegExp, text: string])[] = [
  [/UnsupportedCertVersion/, "it must have X.509 version 3"],
  [/^Expired/, "it has expired"],
];
const CLIENT_REFUSED =
  /alert:? (certificate ?[a-z]+|(bad|unsupported) ?certificate|unknown ?ca|access ?denied)/i;
const NO_AGREEMENT =
  /alert:? (handshake ?failure|protocol ?version|unrecogni[sz]ed ?name|decrypt ?error)/i;

/** Undefined if `reason` is another error. */
export function explainTlsFailure(
  reason: string,
  host: string,
  names: TlsSettingNames,
): TlsFailure | undefined {
  const ofClient = (all: (keyof TlsSettingNames)[]): string[] =>
    all.flatMap((it) => names[it] ?? []);
  const distrust = findDistrust(reason);
  if (distrust !== undefined) {
    const [advice, remedy] = adviseOn(distrust, names);
    const message = `the certificate of ${host} is not trusted: ${distrust.text}; ${advice}`;
    return { message, distrust, isLasting: true, remedies: ofClient([remedy]) };
  }
  const [, refusal] = CLIENT_REFUSED.exec(reason) ?? [];
  if (refusal !== undefined) {
    const message =
      `${host} requires a client certificate that it trusts (${refusal}); set ${names.pair} to one`;
    return { message, isLasting: true, remedies: [names.pair] };
  }
  const [, alert] = NO_AGREEMENT.exec(reason) ?? [];
  if (alert === undefined) return undefined;
  const name = names.serverName === undefined ? "" : `, or ${names.serverName}`;
  const message =
    `${host} refuses the TLS handshake (${alert}); check that it has TLS 1.2 or newer with GCM or ChaCha20, ` +
    `and whether it needs ${names.pair}${name}`;
  return { message, isLasting: false, remedies: ofClient(["pair", "serverName"]) };
}

function findDistrust(reason: string): Distrust | undefined {
  if (UNKNOWN_ISSUER.test(reason)) {
    const file = findUnusableCertFile();
    const note = file === undefined ? "" : ` (SSL_CERT_FILE ${file} has no readable certificate)`;
    return { kind: "unknown_issuer", text: `no known CA has signed it${note}` };
  }
  const [, mismatch] = OTHER_NAME.exec(reason) ?? [];
  if (mismatch !== undefined) {
    const text = `it is for another name (${mismatch.trim().slice(0, 150)})`;
    return { kind: "other_name", text };
  }
  const [, problem, validity] = INVALID.exec(reason) ?? [];
  const text = problem ?? validity;
  if (text === undefined) return undefined;
  return { kind: "invalid", text: FETCH_PROBLEMS.find(([code]) => code.test(text))?.[1] ?? text };
}

function adviseOn(
  { kind }: Distrust,
  names: TlsSettingNames,
): [advice: string, remedy: keyof TlsSettingNames] {
  const orSet = (setting: string | undefined): string => setting ? `, or set ${setting}` : "";
  switch (kind) {
    case "unknown_issuer":
      return [`set ${names.ca} to the certificate of its CA`, "ca"];
    case "other_name":
      return [`connect by that name${orSet(names.serverName)}`, "serverName"];
    case "invalid":
      return [`replace it on the server${orSet(names.insecure)}`, "insecure"];
  }
}
