/** The options that name the rows of a database in which `lookup` searches. */
import * as z from "zod";
import { isMap } from "../../steps/options/schema.ts";
import type { ServerSettings } from "../../steps/options/server_settings.ts";
import type { ServerOptions } from "../../steps/login_options.ts";

export type TableOptions = {
  readonly table?: string | undefined;
  readonly query?: string | undefined;
};

export type ServerTableOptions = TableOptions & ServerSettings & ServerOptions;

/** `place`: the options that name the database. */
export function tableOptions<Place extends z.ZodRawShape>(
  place: Place,
): z.ZodType<z.output<z.ZodObject<Place>> & TableOptions> {
  const schema: z.ZodType = z.strictObject({
    ...place,
    table: z.string().min(1).optional().meta({ description: "Name of a table or view" }),
    query: z.string().min(1).optional().meta({
      description: "A `select` in place of a table; the step adds the condition for the keys",
    }),
  });
  return schema.refine((options) => hasOneInput(options as TableOptions), {
    error: "needs either table or query",
    when: (payload) => isMap(payload) && !payload.issues.some(isOfWholeMap),
  }) as z.ZodType<z.output<z.ZodObject<Place>> & TableOptions>;
}

function hasOneInput({ table, query }: TableOptions): boolean {
  return (table === undefined) !== (query === undefined);
}

/** An unknown option can be a mistyped `table`, or the key of a reference to the whole map. */
function isOfWholeMap({ code }: { readonly code?: string | undefined }): boolean {
  return code === "unrecognized_keys";
}
