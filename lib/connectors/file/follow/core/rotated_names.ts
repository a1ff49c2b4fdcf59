/** What the name of a file says about its place among the rotated files of a log. */
import { basename, extname } from "../../../../base/paths/mod.ts";

/** Also the formats that the source cannot read. */
const PACKED = /\.(gz|zstd?|xz|bz2|lz4|lzma|lzo?|br|zip|7z|z)$/i;

export type RotatedName = {
  /** For example `orders.jsonl.#`, `orders.jsonl-#` or `orders-#.jsonl`. */
  readonly shape: string;
  /** The date or number at the place of `#`; empty in a name such as `orders.jsonl.old`. */
  readonly label: string;
};

export function isCompressed(path: string): boolean {
  return PACKED.test(path);
}

export function withoutPacking(path: string): string {
  return path.replace(PACKED, "");
}

/** Undefined unless `candidate` has a usual name for a rotated file of `path`. */
export function parseName(path: string, candidate: string): RotatedName | undefined {
  const extension = extname(path);
  const stem = basename(path, extension);
  const name = withoutPacking(basename(candidate));
  if (!name.startsWith(stem)) return undefined;
  const rest = name.slice(stem.length);
  const before = rest.startsWith(extension) ? extension : "";
  const after = rest.startsWith(extension) ? "" : extension;
  if (!rest.endsWith(after)) return undefined;
  const suffix = rest.slice(before.length, rest.length - after.length);
  if (/^[.\-_]\d[\dTZ.\-_:]*$/.test(suffix)) {
    return { shape: `${stem}${before}${suffix[0]}#${after}`, label: suffix.slice(1) };
  }
  return /^(\.(old|bak|prev))?$/.test(suffix) ? { shape: name, label: "" } : undefined;
}

/** The digits of a date that starts with its year, without a counter after it. */
export function dateOf(name: RotatedName | undefined): string | undefined {
  const label = name?.label.replace(/\.\d{1,3}$/, "") ?? "";
  const isDate = /^20\d\d[.\-_]?(0[1-9]|1[0-2])/.test(label);
  return isDate ? label.replace(/\D/g, "") : undefined;
}

/** The number in a name such as `a.log.2`. */
export function indexOf(name: RotatedName | undefined): number | undefined {
  return name !== undefined && /^\d{1,5}$/.test(name.label) ? Number(name.label) : undefined;
}

/** Whether the program that has renamed `path` to `known` can also have chosen the name `candidate`. */
export function isAlike(path: string, known: string, candidate: string): boolean {
  const parsed = parseName(path, known);
  if (parsed?.label) return parsed.shape === parseName(path, candidate)?.shape;
  const masked = (it: string) => withoutPacking(basename(it)).replace(/\d+/g, "#");
  const place = placeOf(path, known);
  return masked(known) === masked(candidate) ||
    (place !== undefined && place === placeOf(path, candidate));
}

/** Where `candidate` adds something to the name of `path`. */
export function placeOf(path: string, candidate: string): "end" | "start" | "middle" | undefined {
  const name = withoutPacking(basename(candidate));
  if (name.startsWith(basename(path))) return "end";
  if (name.endsWith(basename(path))) return "start";
  const extension = extname(path);
  const isAround = name.startsWith(basename(path, extension)) && name.endsWith(extension);
  return isAround ? "middle" : undefined;
}

/** Whether `candidate` is the whole name of `path` and a suffix. `worker-2.log` is as likely another program's log. */
export function hasRotationSuffix(path: string, candidate: string): boolean {
  return parseName(path, candidate) !== undefined && placeOf(path, candidate) === "end";
}

/** The paths of which `path` can be a rotated file, or the temporary file of its compression. */
export function findParentNames(path: string): string[] {
  const rotated = path.replace(/\.tmp$/, "");
  const nameStart = rotated.length - basename(rotated).length;
  const extension = extname(withoutPacking(rotated));
  const stems = [...rotated.matchAll(/[.\-_]/g)].filter(({ index }) => index > nameStart)
    .map(({ index }) => rotated.slice(0, index));
  return [...new Set(stems.flatMap((stem) => [stem, stem + extension]))]
    .filter((parent) => parent !== rotated && parseName(parent, rotated) !== undefined);
}

/** What the names of a log and all its rotated files have in common. */
export function familyOf(path: string): string {
  return withoutPacking(basename(path)).replace(/[.\-_]\d[\dTZ\-_:]*|\.(old|bak|prev|tmp)$/g, "");
}
