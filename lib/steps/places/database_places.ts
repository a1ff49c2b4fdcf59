import { type Location, type Places, wholeOptionsFor, type WrittenStep } from "./place.ts";

export type FoundDatabase = {
  readonly id: string;
  /** How the source and the sink reach it. */
  readonly options: WrittenStep["options"];
};

/** For a connector whose source and SQL sink have this name. */
export function databasePlaces(
  name: string,
  find: (location: Location) => FoundDatabase | undefined | Promise<FoundDatabase | undefined>,
): Places {
  return {
    async origin(location) {
      const found = await find(location);
      return found && { kind: "database", id: found.id, step: { name, options: found.options } };
    },
    async target(location) {
      const found = await find(location);
      return found && {
        kind: "database",
        id: found.id,
        stepFor(table, existing, { replaceWhere }) {
          const key = existing.kind === "update" ? { key: existing.key } : { createKey: true };
          const exactlyOnce = existing.kind === "continue" || undefined;
          const options = { ...found.options, table, create: true };
          // `replaceWhere` is meant for a table that has data.
          const isPartial = replaceWhere !== undefined && existing.kind === "refuse";
          const whole = isPartial ? {} : wholeOptionsFor(existing);
          return { name, options: { ...options, ...key, exactlyOnce, ...whole } };
        },
      };
    },
  };
}

export function serverId(host: string, port: number, database: string | undefined): string {
  return `${/^(localhost|127\.0\.0\.1|::1)$/i.test(host) ? "" : host}:${port}/${database}`;
}
