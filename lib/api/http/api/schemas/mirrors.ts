import * as z from "zod";

export const verification = z.object({
  equal: z.boolean().describe("All tables were compared, and are equal or repaired"),
  tables: z.array(z.object({
    table: z.string(),
    stage_id: z.string().describe("The sink"),
    rows: z.int().describe("In the source"),
    differing: z.int().describe("Rows that differ; 1 for a table without a key"),
    repaired: z.int(),
    unsettled: z.int().describe("Rows that changed during every comparison"),
    problem: z.string().describe("Why the table cannot be compared; empty if it can"),
    differences: z.array(z.object({
      key: z.string().describe("As JSON"),
      kind: z.string().describe("`changed`, or for the sink `missing` or `extra`"),
    })).describe("The first 100"),
    differing_columns: z.array(z.string()).describe("Columns in which values differ"),
    ignored_columns: z.array(z.string()).describe("Columns that transforms change"),
  })),
});

export const cutover = z.object({
  ok: z.boolean().describe(
    "There is no problem. Without `strict`, the application can still lack what `missing` lists",
  ),
  problems: z.array(z.string()).describe("Why it has stopped, each with its remedy"),
  steps: z.array(z.object({
    phase: z.string().describe("`prepare`, then `final`, then `counter`"),
    subject: z.string(),
    statements: z.array(z.string()),
  })).describe("What the target still lacks"),
  left_out: z.array(z.string()).describe("What the source has and the target does not get"),
  differences: z.array(z.string()).describe("What behaves differently in the target"),
  sql: z.string().describe("All of the above as a script"),
  tables: verification.shape.tables.describe("As they were compared"),
  advice: z.string().describe("After the last step: how to free the source"),
  missing: z.array(z.object({
    name: z.string().describe("For `accept`"),
    reason: z.string(),
    accepted: z.boolean(),
    topic: z.string().describe("Such as `routines`"),
  })).describe("The part of `left_out` that can break an application, the worst first"),
  difference_topics: z.array(z.string()).describe("The topic of each of `differences`"),
  schema_origin: z.string().describe(
    "`source` (both are PostgreSQL), `own` (you have created all tables), `translated` (from MySQL) or `unknown`",
  ),
  notes: z.array(z.string()).describe("Warnings, and failures that have not stopped it"),
  compared: z.string().describe(
    "`all` rows, or the `changes` since `prepare`; empty if none were compared",
  ),
  whole_tables: z.array(z.string()).describe("With `changes`: the tables that were compared whole"),
  keeps_schema: z.boolean().describe("Whether the request had `keep_schema`"),
});
