/**
 * What must stay the same between runs. That is not the address of a server, which can move: the source notices
 * another database by itself, and another target lacks the list of loads.
 */

import { basename, LOCAL_PATHS, type PathRules, resolve, toSlashes } from "../../base/paths/mod.ts";
import { FatalError } from "../../base/mod.ts";
import { findStep } from "../../engine/catalog/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import { writtenOptions } from "../../steps/mod.ts";
import type { LoadedSource } from "../job/loaded_source.ts";
import type { Route } from "./state_file.ts";

export function routeOf({ stage, reads }: LoadedSource, sink: Stage | undefined): Route {
  const path = reads === "files" ? toSlashes(stage.config.get("path") ?? "") : "";
  // A wildcard in brackets or after a backslash is part of a name.
  const isPattern = /[*?[{]/.test(path.replaceAll(/\[[^\w]\]|\\./g, ""));
  const describe = (toPath: (path: string) => string): Pick<Route, "from" | "to"> => {
    const from = describeStep(stage, toPath);
    const to = sink === undefined ? "" : describeStep(sink, toPath);
    // The pattern for the names in a folder can change.
    return { from: isPattern ? from.replace(/[^/]*$/, "*") : from, to };
  };
  return {
    ...describe(toSlashes),
    resolved: describe(resolve),
    pattern: /(?:^|\/)(\*[.\w]+)$/.exec(path)?.[1],
  };
}

export function describeStep(
  { builtin, config }: Stage,
  toPath: (path: string) => string = resolve,
): string {
  const { bucket, prefix = "", path, table } = Object.fromEntries(config);
  const local = path === undefined ? builtin : toPath(path);
  const place = bucket === undefined ? local : `s3://${bucket}/${prefix}`;
  return table === undefined ? place : `table ${table} of ${place}`;
}

/** Returns the side that is neither written as before, nor has the same absolute path. */
export function findOtherSide(
  earlier: Route,
  now: Route,
  paths: PathRules = LOCAL_PATHS,
): "from" | "to" | undefined {
  const keyOf = (place: string): string =>
    mapPath(place, (path) => paths.rootOf(path) ? paths.nameKey(paths.toSlashes(path)) : path);
  return (["from", "to"] as const).find((it) => {
    // 0.6.0 has not stored the working directory.
    const resolved = earlier.resolved?.[it] ?? mapPath(earlier[it], paths.resolve);
    // On Windows, 0.7.0 has stored backslashes, and `*` for the absolute path of every pattern.
    if (resolved === "*" && now[it].endsWith("*")) return false;
    return paths.toSlashes(earlier[it]) !== now[it] &&
      keyOf(resolved) !== keyOf(now.resolved?.[it] ?? "");
  });
}

/** `place` is the result of `describeStep`. */
function mapPath(place: string, change: (path: string) => string): string {
  return place.replace(/^(table .+? of )?(.*)$/s, (_, table, path) => (table ?? "") + change(path));
}

/** Throws FatalError if the directory has continued another copy. */
export function checkRoute(earlier: Route, now: Route, dataDir: string): void {
  const side = findOtherSide(earlier, now);
  if (side === undefined) return;
  const show = (route: Route): string =>
    `${side} ${route[side].replaceAll("${record.metadata.table}", "*")}`;
  throw new FatalError(
    `${dataDir} continues a copy ${show(earlier)}, not ${show(now)}; write that as before, give ` +
      "this copy its own --data-dir, or add --from-start",
  );
}

/** The same for all runs of a copy on this machine. With it, a new directory finds the list of its files. */
export function fingerprintOf({ spec, stage, sinks }: LoadedSource, route: Route): string {
  const kind = findStep("source", stage.builtin);
  const { path, loadChecks: _, ...read } = kind ? writtenOptions(kind, stage.config) : {};
  const key = `${read.prefix ?? ""}${read.match === "." ? "" : read.match ?? ""}`;
  return JSON.stringify([
    Deno.hostname(),
    route.resolved?.from,
    path === undefined ? key.slice(key.lastIndexOf("/") + 1) : basename(String(path)),
    read,
    sinks[0]?.config.get("table") ?? "",
    ...spec.id === "copy" ? [] : [spec.id],
  ]);
}
