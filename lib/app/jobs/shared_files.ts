/** Files that a job both writes and reads, or writes for two purposes. */
import { isSamePath } from "../../base/paths/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { filesOf } from "../../engine/catalog/mod.ts";
import { wouldRead } from "../../formats/mod.ts";

/** Why dead letters cannot be appended to `path`; undefined if no step uses that file. */
export function findRejectsConflict(
  specs: readonly PipelineSpec[],
  path: string,
): string | undefined {
  for (const spec of specs) {
    const { read, written } = filesOf(spec);
    if (read.some((pattern) => wouldRead(pattern, path))) {
      return `pipeline ${spec.id} reads ${path}, and would take its dead letters for input`;
    }
    if (written.some((other) => isSamePath(other, path))) {
      return `pipeline ${spec.id} writes records to ${path}`;
    }
  }
  return undefined;
}

/** Why a source would miss records: the pipelines of a job run at the same time, so it can end before its file is written. */
export function findChainConflict(specs: readonly PipelineSpec[]): string | undefined {
  for (const reader of specs) {
    const { read } = filesOf(reader);
    for (const writer of specs.filter((it) => it !== reader)) {
      const path = filesOf(writer).written.find((it) => read.some((own) => wouldRead(own, it)));
      if (path === undefined) continue;
      return `${reader.id} reads ${path} while ${writer.id} writes it, and would miss records; ` +
        "run them as two jobs, one after the other";
    }
  }
  return undefined;
}
