import type { LookupSystem } from "../../../transforms/lookup_systems/system.ts";
import { TableFinder } from "../../../transforms/lookup_systems/table_finder.ts";
import {
  type ServerTableOptions,
  tableOptions,
} from "../../../transforms/lookup_systems/table_options.ts";
import { SERVER_SETTINGS_OPTION } from "../../../steps/options/server_settings.ts";
import { checkOptions, URL_OPTION } from "../connection/checks.ts";
import { LOGIN_OPTIONS, LOGIN_SECRETS } from "../../../steps/login_options.ts";

export const POSTGRES_LOOKUP: LookupSystem<ServerTableOptions> = {
  name: "postgres",
  options: tableOptions({
    url: URL_OPTION,
    ...LOGIN_OPTIONS,
    serverSettings: SERVER_SETTINGS_OPTION,
  }).meta({
    description: "`url`, and `table` or `query` of [a database](#a-database) in PostgreSQL",
  }),
  secrets: LOGIN_SECRETS,
  check: checkOptions,
  hasColumns: true,
  inspect: async (...args) => (await import("../connection/inspect.ts")).inspectConnection(...args),
  async open(options, match, context) {
    const { PostgresRowFinder } = await import("./row_finder.ts");
    return new TableFinder(options, match, new PostgresRowFinder(options, match.columns, context));
  },
};
