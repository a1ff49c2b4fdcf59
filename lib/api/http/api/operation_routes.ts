/** The routes that follow from the table of operations. */
import { type AnyOperation, type DeclaredOperation, OPERATIONS } from "../../table/mod.ts";
import type { Route } from "./route.ts";

type OperationRoutes = {
  readonly [Row in DeclaredOperation as Row["route"]]: Omit<Route, "input" | "output"> & {
    readonly input: ReturnType<Row["input"]>;
    readonly output: ReturnType<Row["output"]>;
  };
};

export const OPERATION_ROUTES = Object.fromEntries(
  OPERATIONS.map((row) => [row.route, toRoute(row)]),
) as OperationRoutes;

function toRoute(row: AnyOperation): Route {
  const { summary, permission, input, output, command } = row;
  const args = command?.kind === "action" ? Object.values(command.arguments) : [];
  return {
    summary,
    roles: permission.roles,
    input: input(),
    output: output(),
    isWatchable: row.isWatchable ?? command?.kind === "list",
    ...(command && { command: () => [...command.words, ...args].join(" ") }),
  };
}
