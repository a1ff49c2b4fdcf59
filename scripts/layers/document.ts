/** Writes the layer table of a top folder into its README. */
import { markdownTable, replaceSection } from "../docs/markdown.ts";
import type { Connectors } from "./connector_rules.ts";
import type { Layer } from "./layer.ts";
import { topFolderOf } from "./place.ts";
import { LAYERS } from "./table/mod.ts";

/** Returns the document with the current table. */
export function updateDocument(document: string, top: string, connectors: Connectors): string {
  const table = top === "connectors" ? connectorTable(connectors) : layerTable(top);
  return replaceSection(document, "layers", table);
}

function connectorTable(connectors: Connectors): string {
  const rows = Array.from(
    connectors,
    ([name, { purpose, packages }]) => [`\`${name}\``, purpose, packages.join(", ")],
  );
  return markdownTable(["Folder of `lib/`", "Purpose", "Own packages"], rows);
}

function layerTable(top: string): string {
  const rows = Object.entries(LAYERS).filter(([name]) => topFolderOf(name) === top)
    .flatMap(([name, layer]) => rowsOf(name, layer));
  return markdownTable(["Folder of `lib/`", "Purpose", "Pure", "May import"], rows);
}

function rowsOf(name: string, layer: Layer): string[][] {
  const row = [
    `**\`${name}\`**`,
    layer.purpose,
    layer.pure ? "yes" : "",
    layer.folders.join(", "),
  ];
  const subfolders = Object.entries(layer.subfolders).map(([subfolder, { purpose, folders }]) => [
    `\`${name}/${subfolder}\``,
    purpose,
    "",
    folders.join(", "),
  ]);
  return [row, ...subfolders];
}
