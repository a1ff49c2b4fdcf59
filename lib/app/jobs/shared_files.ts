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

/** The pipelines of a job run at the same time, so a source can end before its file is written. */
export function findChainWarnings(specs: readonly PipelineSpec[]): string[] {
  return specs.flatMap((reader) =>
    specs.filter((writer) => writer !== reader).flatMap((writer) =>
      filesOf(writer).written
        .filter((path) => filesOf(reader).read.some((pattern) => wouldRead(pattern, path)))
        .map((path) =>
          `${reader.id} reads ${path} while ${writer.id} writes it, and can miss the records of ` +
          "this run; run them one after the other"
        )
    )
  );
}
