/** Messages for the errors of the Kafka client. */
import { explainTlsFailure } from "../../base/credentials/mod.ts";
import type { Message } from "../../base/mod.ts";
import { DecisionError, PermanentError, StepUnavailableError } from "../../steps/step.ts";
import { tlsSettingNames } from "../../steps/tls_option.ts";
import { TargetError } from "../../steps/write_records.ts";
import type { Connection } from "./options.ts";

/** An error code in the response of a broker. */
export type BrokerError = Error & {
  /** Such as MESSAGE_TOO_LARGE. */
  readonly apiId: string;
  readonly canRetry: boolean;
  readonly serverErrorMessage: string | null;
};

/** The brokers refuse the commit of a client that is not a member of the group. */
export class GroupInUseError extends Error {}

/** The error and all that it contains, each before its causes. */
export function errorsIn(error: unknown): Error[] {
  if (!(error instanceof Error)) return [];
  const inner: unknown[] = error instanceof AggregateError ? error.errors : [error.cause];
  return [error, ...inner.flatMap(errorsIn)];
}

/** The errors without causes of their own. */
export function rootErrors(error: unknown): Error[] {
  return errorsIn(error).filter((one) => errorsIn(one).length === 1);
}

export function isBrokerError(error: Error): error is BrokerError {
  return "apiId" in error;
}

export function hasErrorId(error: unknown, id: string): boolean {
  return errorsIn(error).some((one) => isBrokerError(one) && one.apiId === id);
}

export function unavailable(error: unknown, connection: Connection): StepUnavailableError {
  if (error instanceof StepUnavailableError) return error;
  const refusal = errorsIn(error).find((it) => it instanceof DecisionError);
  if (refusal !== undefined) return refusal;
  const { text, cause, isLasting } = diagnose(error, connection);
  return new (isLasting ? PermanentError : StepUnavailableError)({ text: `Kafka: ${text}`, cause });
}

/** As `unavailable`, for a request about one topic. */
export function topicError(error: unknown, connection: Connection): StepUnavailableError {
  const outage = unavailable(error, connection);
  if (outage.data.cause === "not_found") return new TargetError(outage.data, "missing");
  const isOfTopic = hasErrorId(error, "TOPIC_AUTHORIZATION_FAILED") ||
    hasErrorId(error, "INVALID_TOPIC_EXCEPTION");
  return isOfTopic ? new TargetError(outage.message) : outage;
}

/** A missing topic, a refused login or permission, and wrong TLS settings are lasting. The patterns match the client's errors. */
function diagnose(
  error: unknown,
  connection: Connection,
): Message & { readonly isLasting?: boolean } {
  const { topic, brokers } = connection;
  const [root = new Error(String(error))] = rootErrors(error);
  const messages = errorsIn(error).map(({ message }) => message).join("\n");
  // It can be an address that the brokers advertise.
  const broker = /^Connection to (\S+) /m.exec(messages)?.[1] ?? brokers.join(", ");
  const reason = withoutStop((isBrokerError(root) && root.serverErrorMessage) || root.message);
  const isDenied = /_AUTHORIZATION_FAILED/.test(isBrokerError(root) ? root.apiId : reason);
  if (/^Unknown topic/.test(reason)) {
    const text = `${reason} at ${broker}; create it, or correct topic`;
    return { text, cause: "not_found", isLasting: true };
  }
  if (/SASL/.test(messages)) {
    const isLasting = !/^Connection|timed out|ECONN|EPIPE/.test(reason);
    return {
      text: `${broker} refuses the login: ${reason}; check username, password and mechanism`,
      isLasting,
    };
  }
  if (isBrokerError(root)) {
    return { text: `${reason} (${root.apiId}, topic ${topic} at ${broker})`, isLasting: isDenied };
  }
  if (/requires TLS/.test(messages)) {
    return { text: `${broker} requires TLS; set tls`, isLasting: true };
  }
  if (/TLS handshake failed/.test(messages)) {
    const remedy = "if it does not use TLS, remove tls";
    return { text: `${broker} closed the connection in the TLS handshake; ${remedy}` };
  }
  const failure = explainTlsFailure(reason, broker, tlsSettingNames("tls"));
  if (failure !== undefined) return { text: failure.message, isLasting: failure.isLasting };
  if (/^Connection closed|ECONNRESET|EPIPE|alert/i.test(reason)) {
    return { text: `${broker} closed the connection${credentialsHint(connection)}` };
  }
  return { text: reason.includes(broker) ? reason : `${broker}: ${reason}`, isLasting: isDenied };
}

/** A broker closes the connection of a client that does not authenticate, and gives no reason. */
function credentialsHint({ username, tls }: Connection): string {
  const hasCertificate = typeof tls === "object" && tls.cert !== undefined;
  const missing = [
    ...(username === undefined ? ["username and password"] : []),
    ...(!tls ? ["tls"] : hasCertificate ? [] : ["tls.cert and tls.key"]),
  ];
  if (missing.length === 0) return "; if it is running, check the login and tls.cert";
  return `; if it requires authentication, set ${missing.join(" or ")}`;
}

export function withoutStop(message: string): string {
  return message.replace(/\.$/, "");
}
