import type { z } from "zod";
import type { Permission } from "../../base/auth/mod.ts";
import type { Services } from "./services.ts";

export type ActionFlag = "stage" | "force" | "if-revision" | "if-run" | "if-created" | "if-backlog";

/** A command that makes one call, and prints a sentence. */
export type ActionCommand<Input, Output> = {
  readonly kind: "action";
  /** The name of the command, and a keyword that follows it. */
  readonly words: readonly [name: string, keyword?: string];
  /** The name of each argument, by the input that it sets. */
  readonly arguments: { readonly [Key in keyof Input]?: string };
  /** The name of each flag, by the input that it sets. */
  readonly flags?: { readonly [Key in keyof Input]?: ActionFlag };
  readonly description?: string;
  readonly examples: readonly (readonly [comment: string, commandLine: string])[];
  text(output: Output, input: Input): string;
  /** What it prints to standard error. */
  warning?(output: Output): string | undefined;
  /** What `-o json` prints, if that is not the response of the route. */
  json?(output: Output, input: Input): unknown;
};

/**
 * `get RESOURCE [NAME...]`. The input has `name` and `after`. The output has `next`, and the items
 * under the name of the resource.
 */
export type ListCommand<Item> = {
  readonly kind: "list";
  readonly words: readonly [name: "get", resource: string];
  /** Its line in the help of `get`. */
  readonly description: string;
  readonly columns: Readonly<Record<string, (item: Item) => string>>;
};

type ItemOf<Output> = Extract<Output[keyof Output], readonly unknown[]>[number];

/** The messages of a generated method definition. */
type Messages<Method> = Method extends {
  readonly requestSerialize: (request: infer Sent) => unknown;
  readonly requestDeserialize: (bytes: never) => infer Received;
  readonly responseDeserialize: (bytes: never) => infer Response;
} ? { sent: Sent; received: Received; response: Response }
  : never;

type Row<Method, Route, Input extends z.ZodObject, Output extends z.ZodType> = {
  /** One line without a full stop. */
  readonly summary: string;
  readonly permission: Permission<Messages<Method>["received"]>;
  readonly route: Route;
  /** Whether `GET /api/events` can watch the route. That is the default for a list. */
  readonly isWatchable?: boolean;
  /** Functions, since only the HTTP API needs the schemas. */
  readonly input: () => Input;
  readonly output: () => Output;
  /** Does the work of the route and of the command. Throws ConveyorError, or the errors of `call`. */
  readonly run: (
    input: z.output<Input>,
    call: (request: Messages<Method>["sent"]) => Promise<Messages<Method>["response"]>,
  ) => Promise<z.output<Output>>;
  readonly command?:
    | ActionCommand<z.output<Input>, z.output<Output>>
    | ListCommand<ItemOf<z.output<Output>>>;
};

/** Declares an operation, and checks the row against the messages of its method. */
export function operation<
  Service extends keyof Services,
  Method extends keyof Services[Service] & string,
  Route extends `${"GET" | "POST" | "DELETE"} /api/${string}`,
  Input extends z.ZodObject,
  Output extends z.ZodType,
>(
  service: Service,
  method: Method,
  row: Row<Services[Service][Method], Route, Input, Output>,
): typeof row & { readonly service: Service; readonly method: Method } {
  return { service, method, ...row };
}

/** A row as its users see it. `operation` has checked that its parts fit together. */
export type AnyOperation = {
  readonly service: keyof Services;
  readonly method: string;
  readonly summary: string;
  readonly permission: Permission;
  readonly route: string;
  readonly isWatchable?: boolean;
  readonly input: () => z.ZodObject;
  readonly output: () => z.ZodType;
  readonly run: (input: never, call: (request: object) => Promise<never>) => Promise<unknown>;
  readonly command?: ActionCommand<Record<string, unknown>, unknown> | ListCommand<never>;
};
