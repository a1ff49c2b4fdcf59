/** The options of the `file` source. */
import * as z from "zod";
import {
  FILE_DIALECT,
  formatOptions,
  PARTITIONS,
  UNZIP,
} from "../../steps/options/format_options.ts";
import { TYPING } from "../../steps/options/typing_options.ts";

export const SOURCE_OPTIONS = z.strictObject({
  path: z.string().min(1).meta({
    description:
      "Path of the file, or a pattern such as `logs/*.jsonl`, which `**` extends to subfolders; `-` is the standard input of `once`",
  }),
  follow: z.boolean().default(false).meta({
    description: "Whether the file is a log, which grows line by line and can be rotated",
  }),
  partitions: PARTITIONS,
  unzip: UNZIP,
  ...formatOptions({ encoding: 3, skipRows: 3, header: 3 }),
  ...FILE_DIALECT,
  ...TYPING,
});

export type SourceOptions = z.output<typeof SOURCE_OPTIONS>;
