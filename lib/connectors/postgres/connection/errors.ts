import { NO_UNIQUE_KEY } from "../../../databases/sql/column_types.ts";
import { PermanentError, StepUnavailableError } from "../../../steps/step.ts";
import { type ErrorCause, TargetError, WriteError } from "../../../steps/write_records.ts";

const LOCK_TIMEOUT = "55P03";
const NO_SUCH_REFERENCE = "42P10";
const NO_SCHEMA = "3F000";
/** A full disk, a lack of memory, a read-only server. */
const OF_SERVER = /^(53[12]00|25006)$/;

/** SQLSTATE of an error that the server has reported. */
export function sqlState(error: unknown): string | undefined {
  if (!(error instanceof Error && "severity" in error && "code" in error)) return undefined;
  return typeof error.code === "string" ? error.code : undefined;
}

/** The message of the server with its details. */
export function messageOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  // A name with several addresses has an error for each.
  if (error instanceof AggregateError) return error.errors.map(messageOf).join(", ");
  const detail = "detail" in error && typeof error.detail === "string" ? ` (${error.detail})` : "";
  return error.message + detail;
}

/** A refused login; a database, schema or object that does not exist; a missing privilege, wrong syntax. */
export function isLastingState(state: string | undefined): boolean {
  // Not the states of an object that another session has just created.
  return /^(28|3D|3F|0A|42(?!P0[4-7]|7[012][01]))/.test(state ?? "");
}

/** A text is no value of a type. An error of a trigger names its function. */
export function isMisfit(error: unknown): boolean {
  return /^22(P02|00[378])$/.test(sqlState(error) ?? "") &&
    !/^(PL\/|SQL )/m.test(String((error as { where?: string }).where));
}

/** A missing partition has the SQLSTATE of any violated check, so the routine identifies it. */
export function lacksPartition(error: unknown): boolean {
  return sqlState(error) === "23514" &&
    (error as { routine?: string }).routine === "ExecFindPartition";
}

export function unavailable(error: unknown): StepUnavailableError {
  if (error instanceof StepUnavailableError) return error;
  const state = sqlState(error);
  const remedy = state === LOCK_TIMEOUT
    ? "; another session holds a lock on the table or its rows, see pg_locks"
    : state === NO_SUCH_REFERENCE && messageOf(error).includes("ON CONFLICT")
    ? NO_UNIQUE_KEY
    : state === NO_SCHEMA
    ? "; a sink creates only tables, so run `create schema` first"
    : "";
  return new (isLastingState(state) ? PermanentError : StepUnavailableError)({
    text: `PostgreSQL: ${messageOf(error)}${state ? ` [${state}]` : ""}${remedy}`,
    failureKind: state === LOCK_TIMEOUT
      ? "locked"
      : OF_SERVER.test(state ?? "")
      ? "server"
      : undefined,
  });
}

/** For an error that no record has caused. Missing objects and privileges can be those of one table. */
export function tableError(error: unknown): StepUnavailableError {
  const outage = unavailable(error);
  const state = sqlState(error) ?? "";
  return isLastingState(state) && !/^(28|3D)/.test(state)
    ? new TargetError(outage.message, "some")
    : outage;
}

/** For an error of a statement that writes records, or of its commit. */
export function toWriteError(error: unknown): WriteError | StepUnavailableError {
  if (error instanceof WriteError) return error;
  const cause = causeOf(sqlState(error));
  if (cause === undefined) return unavailable(error);
  return new WriteError(cause === "record" ? messageOf(error) : unavailable(error).data, cause);
}

/** Undefined if the server serves no write. */
function causeOf(state: string | undefined): ErrorCause | undefined {
  // Connection, read-only server, lock, shutdown, I/O.
  if (state === undefined || /^(08|25|55P03|57P|58)/.test(state)) return undefined;
  // Invalid value, violated constraint.
  if (/^2[23]/.test(state)) return "record";
  // Conflict with another transaction, lack of resources, timeout.
  return /^(40|53|57014)/.test(state) ? "load" : "unknown";
}
