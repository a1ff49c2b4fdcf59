import { ConveyorError } from "../../base/mod.ts";
import { type LogPorts, MysqlLog } from "./binlog/log.ts";
import { namesOf } from "./binlog/names.ts";
import { MysqlMirrorSource } from "./binlog/mirror_source.ts";
import { readChanges } from "../../databases/changes/change_reader.ts";
import { MysqlOrigin } from "./cutover/origin.ts";
import { Database } from "./connection/database.ts";
import { unavailable } from "./connection/errors.ts";
import type { SourceContext, SourceMethods, SourceStep } from "../../steps/step.ts";
import type { ReaderOptions } from "./binlog/logged_tables.ts";
import type { ZeroDates } from "./columns/zero_dates.ts";

type Options = ReaderOptions & ZeroDates;

export function openChanges(
  options: Options,
  context: SourceContext,
): SourceStep & SourceMethods<"changes"> {
  const names = namesOf(`${context.pipelineId}/${context.stageId}`, context.mode.job !== undefined);
  const withDatabase = async <T>(task: (database: Database) => Promise<T>): Promise<T> => {
    using database = new Database(options, 2, context);
    return await task(database).catch((error: unknown) => {
      throw error instanceof ConveyorError ? error : unavailable(error);
    });
  };
  return {
    run: (read) =>
      withDatabase((database) =>
        readChanges(
          (run, cursor: LogPorts["cursor"]) =>
            new MysqlLog({ options, names, database, run, cursor }),
          options,
          { ...read, context },
        )
      ),
    withOrigin: (signal, task) =>
      withDatabase((database) =>
        task(new MysqlOrigin(database, options.zeroDates !== "keep", signal))
      ),
    withMirrorSource: (signal, task) =>
      withDatabase((database) =>
        task(new MysqlMirrorSource(database, names, options, signal, options))
      ),
  };
}
