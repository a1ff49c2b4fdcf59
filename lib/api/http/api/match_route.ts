import * as z from "zod";
import { ConveyorError, invalidArgument } from "../../../base/mod.ts";
import type { RouteName } from "./contract.ts";
import { type Route, ROUTES } from "./routes.ts";

export type RouteMatch = {
  readonly name: RouteName;
  /** From the path. */
  readonly parameters: Readonly<Record<string, string>>;
};

type Pattern = {
  readonly name: RouteName;
  readonly method: string;
  readonly path: RegExp;
  /** Paths without parameters win. */
  readonly parameterCount: number;
};

const PATTERNS: readonly Pattern[] = (Object.keys(ROUTES) as RouteName[]).map((name) => {
  const [method = "", template = ""] = name.split(" ");
  const path = template.replaceAll(".", "\\.").replaceAll(/\{(\w+)\}/g, "(?<$1>[^/]+)");
  const parameterCount = template.split("{").length - 1;
  return { name, method, path: new RegExp(`^${path}$`), parameterCount };
}).sort((a, b) => a.parameterCount - b.parameterCount);

/** Throws ConveyorError `not_found`; for another method of a known path, `unimplemented`. */
export function matchRoute(method: string, path: string): RouteMatch {
  const matches = PATTERNS.filter((pattern) => pattern.path.test(path));
  const found = matches.find((pattern) => pattern.method === method);
  if (found !== undefined) {
    const groups = Object.entries(found.path.exec(path)?.groups ?? {});
    return {
      name: found.name,
      parameters: Object.fromEntries(groups.map(([name, value]) => [name, decode(value)])),
    };
  }
  if (matches.length === 0) {
    throw new ConveyorError("not_found", `no path ${path}; GET /api/openapi.json lists all`);
  }
  const methods = matches.map((pattern) => pattern.method).join(" or ");
  throw new ConveyorError("unimplemented", `${path} does not support ${method}; use ${methods}`);
}

function decode(value: string): string {
  try {
    return decodeURIComponent(value);
  } catch {
    throw new ConveyorError("invalid_argument", `path: ${value} is not valid percent-encoding`);
  }
}

/** Reads query parameters. One that is a list can be repeated. */
export function readQuery(name: RouteName, query: URLSearchParams): Record<string, unknown> {
  const { shape }: z.ZodObject = ROUTES[name].input;
  return Object.fromEntries(
    [...new Set(query.keys())].map((key) => {
      const values = query.getAll(key);
      return [key, shape[key] instanceof z.ZodArray || values.length > 1 ? values : values[0]];
    }),
  );
}

/** Validates the parameters of a request. Throws `invalid_argument` with all errors. */
export function parseParameters(
  name: RouteName,
  values: Readonly<Record<string, unknown>>,
): unknown {
  const { input }: Route = ROUTES[name];
  const result = input.strict().safeParse(values);
  if (result.success) return result.data;
  throw invalidArgument(
    result.error.issues.map(({ path, message }) => ({
      path: path.join(".") || "parameters",
      message,
    })),
  );
}
