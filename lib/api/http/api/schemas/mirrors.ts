import { z } from "zod";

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
    ignored_columns: z.array(z.string()).describe("Columns that transforms change"),
  })),
});
