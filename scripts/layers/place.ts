import type { Layer } from "./layer.ts";
import { EVERY_CONNECTOR } from "./table/connectors.ts";
import { LAYERS } from "./table/mod.ts";

/** Where a file of lib/ belongs. */
export type Place = {
  /** The path of its component in lib/. */
  readonly folder: string;
  readonly layer: Layer;
  /** Undefined for files directly in the folder. */
  readonly subfolder: string | undefined;
  /** Path below the folder. */
  readonly path: string;
};

const COMPONENTS: readonly string[] = Object.keys(LAYERS);

/** Undefined if the file is in no component. */
export function placeOf(file: string): Place | undefined {
  if (!file.startsWith("lib/")) return undefined;
  const inLib = file.slice("lib/".length);
  const folder = connectorOf(file) ?? findClosest(COMPONENTS, inLib);
  if (folder === undefined) return undefined;
  const layer = LAYERS[folder] ?? EVERY_CONNECTOR;
  const path = inLib.slice(folder.length + 1);
  const subfolder = findClosest(Object.keys(layer.subfolders), path) ?? /^(.+)\//.exec(path)?.[1];
  return { folder, layer, subfolder, path };
}

/** `connectors/NAME` for a file of a connector. */
export function connectorOf(file: string): string | undefined {
  return /^lib\/(connectors\/[^/]+)\//.exec(file)?.[1];
}

/** The longest of `paths` that is `path` or contains it. */
export function findClosest(paths: readonly string[], path: string): string | undefined {
  return paths.filter((it) => path === it || path.startsWith(`${it}/`))
    .sort((a, b) => b.length - a.length)[0];
}

export function topFolderOf(folder: string): string {
  return folder.replace(/\/.*/, "");
}

/** Returns the component with its sub-folder, such as `formats/csv`. */
export function folderPathOf({ folder, subfolder }: Place): string {
  return subfolder === undefined ? folder : `${folder}/${subfolder}`;
}
