import * as z from "zod";
import type { RouteName } from "./contract.ts";
import { type Route, ROUTES } from "./routes.ts";
import { error } from "./schemas/common.ts";

/** Describes the API as an OpenAPI 3.1 document, from the table that the server uses. */
export function openApiDocument(version: string): Record<string, unknown> {
  const paths: Record<string, Record<string, unknown>> = {};
  for (const name of Object.keys(ROUTES) as RouteName[]) {
    const [method = "", path = ""] = name.split(" ");
    (paths[path] ??= {})[method.toLowerCase()] = operationOf(name, method, path);
  }
  return {
    openapi: "3.1.0",
    info: {
      title: "Conveyor ETL router",
      version,
      description: "Errors have the HTTP status of their code, and the schema Error.",
      license: { name: "Apache-2.0", identifier: "Apache-2.0" },
    },
    security: [{ token: [] }, { session: [] }, {}],
    paths,
    components: {
      schemas: { Error: schemaOf(error, "output") },
      securitySchemes: {
        token: { type: "http", scheme: "bearer" },
        session: { type: "apiKey", in: "cookie", name: "conveyor-session-NODE" },
      },
    },
  };
}

function operationOf(name: RouteName, method: string, path: string): Record<string, unknown> {
  const { summary, roles, input, output, isStream = false }: Route = ROUTES[name];
  const { properties = {}, required = [] } = schemaOf(input, "input");
  const isInPath = (parameter: string) => path.includes(`{${parameter}}`);
  const isInBody = (parameter: string) => method === "POST" && !isInPath(parameter);
  const names = Object.keys(properties);
  const bodyNames = names.filter(isInBody);
  const type = isStream ? "text/event-stream" : "application/json";
  return {
    operationId: operationId(method, path),
    summary,
    description: roles === undefined
      ? "Needs no token."
      : `Roles: ${["admin", ...roles.filter((role) => role !== "admin")].join(", ")}.`,
    parameters: names.filter((parameter) => !isInBody(parameter)).map((parameter) => ({
      name: parameter,
      in: isInPath(parameter) ? "path" : "query",
      required: isInPath(parameter) || required.includes(parameter),
      schema: properties[parameter],
    })),
    ...(bodyNames.length > 0 && {
      requestBody: {
        required: true,
        content: {
          "application/json": {
            schema: {
              type: "object",
              properties: Object.fromEntries(bodyNames.map((one) => [one, properties[one]])),
              required: required.filter(isInBody),
              additionalProperties: false,
            },
          },
        },
      },
    }),
    responses: {
      200: { description: "Success", content: { [type]: { schema: schemaOf(output, "output") } } },
      default: {
        description: "Error",
        content: { "application/json": { schema: { $ref: "#/components/schemas/Error" } } },
      },
    },
  };
}

/** For example `postPipelinesIdPause`. */
function operationId(method: string, path: string): string {
  const words = path.replace(/^\/api\//, "").split(/[^a-zA-Z]+/).filter(Boolean);
  const name = words.map((word) => `${word.charAt(0).toUpperCase()}${word.slice(1)}`).join("");
  return `${method.toLowerCase()}${name}`;
}

type JsonSchema = {
  readonly properties?: Readonly<Record<string, unknown>>;
  readonly required?: readonly string[];
};

function schemaOf(schema: z.ZodType, io: "input" | "output"): JsonSchema {
  const { $schema: _, ...rest } = z.toJSONSchema(schema, { io, unrepresentable: "any" });
  return rest as JsonSchema;
}
