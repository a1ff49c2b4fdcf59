/** Checks what a job hides against the files that its source has surveyed. */
import { findExposures, hidingFrom } from "../../engine/catalog/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import type { FieldType } from "../../model/record/mod.ts";
import {
  type Advice,
  DecisionError,
  findStarts,
  type InputTable,
  lettersOf,
  pathsOf,
  type TableColumns,
} from "../../steps/mod.ts";

export type DeclaredFiles = {
  readonly spec: PipelineSpec;
  readonly sourceId: string;
  readonly tables: readonly InputTable[];
  /** Whether earlier runs have loaded other files. */
  readonly isPartial: boolean;
  readonly advice: Advice;
};

export function toTableColumns({ metadata, shape: { fields } }: InputTable): TableColumns {
  return {
    metadata,
    columns: fields.map(({ name }) => name),
    lacksPath: (path) => lacksPath({ kind: "object", fields }, path),
  };
}

/** Throws DecisionError. */
export function checkDeclaredFiles(files: DeclaredFiles): void {
  const tables = files.tables.map(toTableColumns).filter(({ columns }) => columns.length > 0);
  const [text] = [
    ...findExposures({ ...files, tables }).map(({ text }) => text),
    ...files.tables.flatMap((table) => compareHeaders(table, files)),
  ];
  if (text !== undefined) throw new DecisionError({ text, failureKind: "mask" });
}

/** The table has the columns of all its files, also if one of them has renamed a masked one. */
function compareHeaders(
  { metadata, headers = new Map() }: InputTable,
  { spec, sourceId }: DeclaredFiles,
): string[] {
  const hidden = hidingFrom(spec, sourceId).filter(({ needsFields }) => needsFields)
    .flatMap(({ names }) => pathsOf(names, metadata))
    .map(lettersOf);
  const all = [...headers].map(([file, names]) => ({ file, names, keys: names.map(lettersOf) }));
  return hidden.flatMap((key) => {
    const having = all.filter(({ keys }) => keys.includes(key));
    const known = new Set([...hidden, ...having.flatMap(({ keys }) => keys)]);
    const name = having[0]?.names[having[0].keys.indexOf(key)];
    return all.filter((it) => name !== undefined && !having.includes(it)).flatMap((it) => {
      const added = it.names.find((_, i) => !known.has(it.keys[i] ?? ""));
      if (added === undefined) return [];
      return `${it.file} lacks the masked column ${name} of ${
        having[0]?.file
      }, and has ${added}, ` +
        "which would pass in clear; mask that too, or load the files one by one";
    });
  });
}

/** Any JSON value can have any path. */
function lacksPath(type: FieldType, path: string): boolean {
  if (path === "" || type.kind === "json") return false;
  if (type.kind === "list") return lacksPath(type.items, path);
  if (type.kind !== "object") return true;
  const starts = findStarts(type.fields.map(({ name }) => name), path);
  return type.fields.filter(({ name }) => starts.includes(name))
    .every(({ name, type }) => lacksPath(type, path.slice(name.length + 1)));
}
