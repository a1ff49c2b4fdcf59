import type { TransformKind } from "../steps/step.ts";
import { CHECK } from "./check.ts";
import { DEDUPE } from "./dedupe.ts";
import { FILTER } from "./filter.ts";
import { FLATTEN } from "./flatten.ts";
import { KEEP } from "./keep.ts";
import { MASK } from "./mask.ts";
import { PARSE } from "./parse.ts";
import { REMOVE } from "./remove.ts";
import { RENAME } from "./rename.ts";
import { SET } from "./set.ts";
import { SPLIT } from "./split.ts";
import { TEXT } from "./text.ts";

/** In the order of the manual. The connectors add `lookup`, which can ask their systems. */
export const TRANSFORMS: readonly TransformKind[] = [
  FILTER,
  CHECK,
  SET,
  KEEP,
  REMOVE,
  RENAME,
  FLATTEN,
  MASK,
  PARSE,
  SPLIT,
  DEDUPE,
  TEXT,
];
