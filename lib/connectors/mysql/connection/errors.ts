import { PermanentError, StepUnavailableError } from "../../../steps/step.ts";
import { type ErrorCause, TargetError, WriteError } from "../../../steps/write_records.ts";

export const [LOCK_TIMEOUT, NO_TABLE, SEVERAL_ROWS] = [1205, 1146, 1242];
export const STATEMENT_TIMEOUTS: readonly number[] = [1969, 3024];
export const DENIED: readonly number[] = [1044, 1142, 1143, 1227];
export const READ_ONLY: readonly number[] = [1290, 1792, 1836];
/** A value is none of its column's type or character set. */
export const MISFITS: readonly number[] = [
  ...[1263, 1264, 1265, 1267, 1270, 1292, 1300, 1366, 1367, 1406, 1416, 1525],
  ...[3140, 3854, 3988],
];
export const CONFLICTS: readonly number[] = [1062, SEVERAL_ROWS, 1451, 1452, 1586];
/** A column cannot be null, or has no default. */
export const NO_VALUE: readonly number[] = [1048, 1364];
export const NO_PARTITION = 1526;
/** A full disk or table, a lack of memory, a read-only server. */
const OF_SERVER = [1021, 1037, 1041, 1114, ...READ_ONLY];
const LOGIN = [1044, 1045, 1049, 1130, 1251, 1698, 1862, 3118, 3159];

/** The number of an error that the server has reported. */
export function errorNumber(error: unknown): number {
  const isOfServer = error instanceof Error && "sqlMessage" in error && "errno" in error;
  return isOfServer ? Number(error.errno) : 0;
}

export function messageOf(error: unknown): string {
  if (error instanceof AggregateError) return error.errors.map(messageOf).join(", ");
  return error instanceof Error ? error.message : String(error);
}

/** A refused login; an object that does not exist; a missing privilege, wrong syntax. */
export function isLasting(error: unknown): boolean {
  const number = errorNumber(error);
  // Not the errors of an object that another session has just created, or of too many connections.
  return LOGIN.includes(number) ||
    (/^(28|3D|42)/.test(stateOf(error)) && ![1050, 1060, 1203, 1226].includes(number));
}

export function unavailable(error: unknown): StepUnavailableError {
  if (error instanceof StepUnavailableError) return error;
  const number = errorNumber(error);
  const remedy = number === LOCK_TIMEOUT
    ? "; another session holds a lock on the table or its rows, see `show processlist`"
    : "";
  return new (isLasting(error) ? PermanentError : StepUnavailableError)({
    text: `MySQL: ${messageOf(error)}${number > 0 ? ` [${number}]` : ""}${remedy}`,
    failureKind: number === LOCK_TIMEOUT
      ? "locked"
      : OF_SERVER.includes(number)
      ? "server"
      : undefined,
  });
}

/** For an error that no record has caused. Missing objects and privileges can be those of one table. */
export function tableError(error: unknown): StepUnavailableError {
  const outage = unavailable(error);
  return isLasting(error) ? new TargetError(outage.message, "some") : outage;
}

/** For an error of a statement that writes records, or of its commit. */
export function toWriteError(error: unknown): WriteError | StepUnavailableError {
  if (error instanceof WriteError) return error;
  const [number, cause] = [errorNumber(error), causeOf(error)];
  if (cause === undefined) return tableError(error);
  if (number !== SEVERAL_ROWS) return new WriteError(`${messageOf(error)} [${number}]`, cause);
  return new WriteError(
    "a row with another key has the same value in a unique index, by the collation of its columns",
    cause,
  );
}

/** Undefined if the server serves no write. */
function causeOf(error: unknown): ErrorCause | undefined {
  const number = errorNumber(error);
  // A deadlock, a statement that is too large or too slow.
  if ([1153, 1197, 1206, 1213, ...STATEMENT_TIMEOUTS].includes(number)) return "load";
  // A full disk, a shutdown, a killed statement or connection.
  const outages = [0, 1021, 1053, 1114, 1317, 1927, 4031, LOCK_TIMEOUT, NO_TABLE];
  if ([...outages, ...READ_ONLY, ...DENIED].includes(number) || /^08/.test(stateOf(error))) {
    return undefined;
  }
  // No default, a violated check, too deep JSON.
  const isOfRecord = [...MISFITS, ...CONFLICTS, 1364, 3819, 3157].includes(number);
  return isOfRecord || /^2[23]/.test(stateOf(error)) ? "record" : "unknown";
}

function stateOf(error: unknown): string {
  return errorNumber(error) > 0 ? String((error as { sqlState?: string }).sqlState) : "";
}
