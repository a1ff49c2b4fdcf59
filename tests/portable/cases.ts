import type { Case } from "./case.ts";
import { CLUSTER_CASES } from "./cases/cluster.ts";
import { DATA_DIR_CASES } from "./cases/data_dir.ts";
import { DRIVE_CASES } from "./cases/drives.ts";
import { STEP_FOLDER_CASES } from "./cases/step_folders.ts";
import { FILE_LIMIT_CASES } from "./cases/file_limit.ts";
import { NAME_CASES } from "./cases/names.ts";
import { OPEN_FILE_CASES } from "./cases/open_files.ts";
import { PACKAGING_CASES } from "./cases/packaging.ts";
import { SEPARATOR_CASES } from "./cases/separators.ts";

export const CASES: readonly Case[] = [
  ...PACKAGING_CASES,
  ...CLUSTER_CASES,
  ...DATA_DIR_CASES,
  ...DRIVE_CASES,
  ...STEP_FOLDER_CASES,
  ...SEPARATOR_CASES,
  ...NAME_CASES,
  ...OPEN_FILE_CASES,
  ...FILE_LIMIT_CASES,
];
