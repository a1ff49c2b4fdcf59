import { databasePlaces, serverId } from "../../steps/places/database_places.ts";
import type { Places } from "../../steps/places/place.ts";
import { parseUrl } from "./connection/url.ts";

export const MYSQL_PLACES: Places = databasePlaces("mysql", ({ text, written }) => {
  if (!/^(mysql|mariadb):\/\//.test(text)) return undefined;
  const { addresses, database, parameters } = parseUrl(text);
  const ids = addresses.map(({ host, port }) => serverId(host, port, database));
  return {
    id: `mysql ${parameters.get("socket") ?? ""}${ids}`,
    options: { url: written },
  };
});
