/** The names of the functions, for suggestions and completion. */
import { FUNCTIONS } from "./table.ts";

export type FunctionName = {
  /** With its namespace, such as `math.abs`. */
  readonly name: string;
  /** Whether it follows a value, as in `s.trim()`. */
  readonly isMethod: boolean;
  readonly usage: string;
  readonly description: string;
};

const CALL = /(?:(\w+)\.)?(\w+)\([^)]*\)/g;

/** An entry of the table can describe several functions, which only its usage names. */
export function listFunctionNames(): FunctionName[] {
  const namespaces = new Set(FUNCTIONS.keys().flatMap((key) => key.split(".").slice(0, -1)));
  const all = FUNCTIONS.values().flatMap(({ usage: usages, description }) =>
    usages.matchAll(CALL).map(([usage, owner = "", name = ""]) => {
      const isMethod = owner !== "" && !namespaces.has(owner);
      return {
        name: namespaces.has(owner) ? `${owner}.${name}` : name,
        isMethod,
        usage,
        description,
      };
    })
  );
  return [...new Map(all.map((one) => [`${one.name} ${one.isMethod}`, one])).values()];
}
