/** Builds requests from the names of routes. It has no imports at run time: the web page uses it. */
import type { Input, RouteName } from "./contract.ts";

export type ApiRequest = {
  readonly method: string;
  /** Path and query. */
  readonly url: string;
  /** JSON; undefined for GET and DELETE. */
  readonly body: string | undefined;
};

/** Puts each parameter where the route expects it: into the path, the query or the body. */
export function toRequest<Name extends RouteName>(route: Name, input: Input<Name>): ApiRequest {
  const [method = "", template = ""] = route.split(" ");
  const rest = new Map(Object.entries(input).filter(([, value]) => value !== undefined));
  const path = template.replaceAll(/\{(\w+)\}/g, (_, name: string) => {
    const value = String(rest.get(name));
    rest.delete(name);
    return encodeURIComponent(value);
  });
  if (method === "POST") {
    return { method, url: path, body: JSON.stringify(Object.fromEntries(rest)) };
  }
  const query = new URLSearchParams(
    [...rest].flatMap(([name, value]) => [value].flat().map((item) => [name, String(item)])),
  );
  return { method, url: rest.size === 0 ? path : `${path}?${query}`, body: undefined };
}
