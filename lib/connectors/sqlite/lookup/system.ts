import * as z from "zod";
import type { LookupSystem } from "../../../transforms/lookup_systems/system.ts";
import { TableFinder } from "../../../transforms/lookup_systems/table_finder.ts";
import {
  type TableOptions,
  tableOptions,
} from "../../../transforms/lookup_systems/table_options.ts";

export const SQLITE_LOOKUP: LookupSystem<TableOptions & { readonly path: string }> = {
  name: "sqlite",
  options: tableOptions({
    path: z.string().min(1).meta({ description: "Path of the database file" }),
  }).meta({ description: "`path`, and `table` or `query` of [a database](#a-database) in SQLite" }),
  hasColumns: true,
  async open(options, match, context) {
    const { SqliteRowFinder } = await import("./row_finder.ts");
    return new TableFinder(options, match, new SqliteRowFinder(options, match.columns, context));
  },
};
