import type { ConnectionOptions } from "node:tls";
import { STEP_LIMITS } from "../../base/mod.ts";
import { serverCheck } from "../../credentials/mod.ts";
import { StepUnavailableError } from "../step.ts";
import type { Connection } from "./options.ts";

/** Loaded when it is needed: a node without such a step saves the memory. */
export function loadKafka(): Promise<typeof import("@platformatic/kafka")> {
  return import("@platformatic/kafka");
}

/** Options that all clients have. Delivery retries, so that the clients need not. */
export function clientOptions({ brokers, tls, sasl }: Connection): ClientOptions {
  return {
    clientId: "conveyor-etl-router",
    bootstrapBrokers: brokers,
    connectTimeout: STEP_LIMITS.connectTimeoutMs,
    requestTimeout: STEP_LIMITS.callTimeoutMs,
    retries: 1,
    autocreateTopics: false,
    ...(tls !== false && { tls: tls === true ? {} : tlsOptions(tls) }),
    ...(sasl && { sasl }),
  };
}

type ClientOptions = {
  readonly clientId: string;
  readonly bootstrapBrokers: string[];
  readonly connectTimeout: number;
  readonly requestTimeout: number;
  readonly retries: number;
  readonly autocreateTopics: boolean;
  readonly tls?: ConnectionOptions;
  readonly sasl?: NonNullable<Connection["sasl"]>;
};

function tlsOptions({ ca, cert, key }: Exclude<Connection["tls"], boolean>): ConnectionOptions {
  return {
    ...(ca !== undefined && { ca, checkServerIdentity: serverCheck(ca) }),
    ...(cert !== undefined && { cert }),
    ...(key !== undefined && { key }),
  };
}

/** The error that explains the others, which contain it. */
export function rootError(error: unknown): Error {
  if (error instanceof AggregateError && error.errors.length > 0) return rootError(error.errors[0]);
  if (!(error instanceof Error)) return new Error(String(error));
  return error.cause instanceof Error ? rootError(error.cause) : error;
}

/** Kafka's name of an error, such as MESSAGE_TOO_LARGE. */
export function errorId(error: unknown): string | undefined {
  const root = rootError(error);
  return "apiId" in root && typeof root.apiId === "string" ? root.apiId : undefined;
}

export function unavailable(error: unknown): StepUnavailableError {
  if (error instanceof StepUnavailableError) return error;
  const { message } = rootError(error);
  return new StepUnavailableError(`Kafka: ${message.replace(/\.$/, "")}`);
}
