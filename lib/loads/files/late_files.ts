/** Finds files that arrive after later ones of their series. With a key, their older rows would win. Pure. */
import type { FileLoad } from "../../steps/mod.ts";
import { withoutCompression } from "../../formats/compression.ts";
import { orderKeyOf } from "../../formats/name_order.ts";
import type { Match } from "./match_files.ts";

export type LateFile = {
  /** The first loaded file that should have followed it. */
  readonly next: FileLoad;
  /** A file from `next` on that cannot be read again. */
  readonly gone: FileLoad | undefined;
};

/** Names that differ only in their digits are exports of one series. */
export function findLateFiles(
  matches: readonly Match[],
  loads: readonly FileLoad[],
): Map<Match, LateFile> {
  const arrivals = matches.filter(({ finding }) => finding.kind === "new");
  if (arrivals.length === 0) return new Map();
  const loaded = loads.filter(({ rows }) => rows > 0).sort((a, b) => a.order - b.order);
  const series = Map.groupBy(loaded, seriesOf);
  const names = new Set(matches.map(({ file }) => file.name));
  const ids = new Set(matches.map(({ load }) => load.id));
  const lastGone = loaded.findLast(({ id, name }) => !ids.has(id) && !names.has(name));
  return new Map(arrivals.flatMap((match) => {
    const key = orderKeyOf(withoutCompression(match.load.name));
    const next = series.get(seriesOf(match.load))
      ?.find(({ name }) => orderKeyOf(withoutCompression(name)) > key);
    if (next === undefined) return [];
    return [[match, { next, gone: (lastGone?.order ?? -1) >= next.order ? lastGone : undefined }]];
  }));
}

function seriesOf({ name }: FileLoad): string {
  return withoutCompression(name).replaceAll(/\d+/g, "0");
}
