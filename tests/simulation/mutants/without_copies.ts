import { CopyPlacement } from "../../../lib/engine/replication/nodes/placement.ts";
import { all, patchValue } from "./mutant.ts";

/** For a bug that copies hide: the nodes run as with `records.copies: 1`. */
export function withoutCopies(undo: () => void): () => void {
  return all(undo, patchValue(CopyPlacement.prototype, "isOn", false));
}
