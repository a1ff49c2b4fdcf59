import { databasePlaces, serverId } from "../../steps/places/database_places.ts";
import type { Places } from "../../steps/places/place.ts";
import { parseUrl } from "./connection/url.ts";

export const POSTGRES_PLACES: Places = databasePlaces("postgres", ({ text, written, env }) => {
  if (!/^postgres(ql)?:\/\//.test(text)) return undefined;
  const { servers, options, settings } = parseUrl(text, (name) => env[name]);
  const database = options.get("dbname") ?? options.get("user");
  // The search path decides which table a name means.
  const path = settings.get("search_path") ?? options.get("options") ?? "";
  const ids = servers.map(({ host, port }) => serverId(host, port, database));
  return { id: `postgres ${ids} ${path}`, options: { url: written } };
});
