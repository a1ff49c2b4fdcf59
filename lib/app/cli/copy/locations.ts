/** The arguments of `copy` as places. No message shows one, since it can have a password. */
import { hideInArgument } from "../../../base/mod.ts";
import { toSlashes } from "../../../base/paths/mod.ts";
import { PLACES } from "../../../engine/catalog/mod.ts";
import {
  type Location,
  type Origin,
  PermanentError,
  PlaceError,
  type Places,
  type Target,
} from "../../../steps/mod.ts";
import { UsageError } from "../errors.ts";

export type Side = "FROM" | "TO";

export type Located<Place> = {
  readonly place: Place;
  /** Variables that the manifest refers to in place of a URL with a password. */
  readonly secrets: Readonly<Record<string, string>>;
};

type Env = Location["env"];

/** `earlierPattern`: see `Location`. */
export function locateOrigin(
  argument: string,
  env: Env,
  earlierPattern?: string,
): Promise<Located<Origin>> {
  return locate("FROM", argument, env, (places, it) => places.origin({ ...it, earlierPattern }));
}

export function locateTarget(argument: string, env: Env): Promise<Located<Target>> {
  return locate("TO", argument, env, (places, location) => places.target(location));
}

/** Gives the errors of a place the name of its argument. */
export function explainFor(side: Side, error: unknown): unknown {
  const isOfPlace = error instanceof PlaceError || error instanceof PermanentError;
  return isOfPlace ? new UsageError(`${side}: ${error.message}`) : error;
}

async function locate<Place>(
  side: Side,
  argument: string,
  env: Env,
  find: (places: Places, location: Location) => Promise<Place | undefined>,
): Promise<Located<Place>> {
  const variable = /^env:(.*)$/s.exec(argument)?.[1];
  if (variable !== undefined && !/^\w+$/.test(variable)) {
    throw new UsageError(`${side}: env: must be followed by a name, such as env:DATABASE_URL`);
  }
  const text = variable === undefined ? argument : env[variable];
  if (!text) throw new UsageError(`${side}: ${variable ? `${variable} is not set` : "is empty"}`);
  if (variable === undefined && /\$\{[^}]+\}/.test(text)) {
    throw new UsageError(
      `${side}: has \${…}, which is not evaluated here; let the shell fill it in, as in ` +
        '"out-$(date +%F).csv", or pass such a name as env:NAME',
    );
  }
  // The user and any parameter of an HTTP URL can be a token, whatever its name.
  const canHaveToken = /^https?:\/\/([^/]*@|[^#]*\?[^#])/i.test(text);
  const hasPassword = canHaveToken || (text.includes("://") && hideInArgument(text) !== text);
  const secret = variable === undefined && hasPassword ? `COPY_${side}` : undefined;
  const reference = variable ?? secret;
  const location = { text, written: reference === undefined ? text : { env: reference }, env };
  // Such a text would pass for the name of a file, and be shown as one.
  const isLogin = /(^|[\s;])(password|pwd)\s*=|^[\w.-]+:[^/]+@/i.test(toSlashes(text));
  for (const places of isLogin ? [] : PLACES) {
    const place = await find(places, location).catch((error: unknown) => {
      throw explainFor(side, error);
    });
    if (place !== undefined) return { place, secrets: secret ? { [secret]: text } : {} };
  }
  throw new UsageError(
    `${side}: must be a path, -, env:NAME, or a URL of postgres://, mysql://, s3:// or https://`,
  );
}
