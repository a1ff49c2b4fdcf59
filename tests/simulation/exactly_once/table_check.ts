/** Adds a sink with `exactlyOnce` to the pipelines of a run with edits, and allows no repeat in its tables. */
import type { Extension } from "../edits/run.ts";
import { recordKey } from "../record_path/item.ts";
import type { World } from "../world.ts";
import { Database } from "./database.ts";

export const TABLE_CHECKS = {
  once: "no row is written twice",
  all: "every record has its rows",
} as const;

export function exactlyOnce(world: World): Extension {
  const random = world.random("exactly once");
  const [splits, forks] = [random.chance(0.5), random.chance(0.4)];
  const ordering = random.pick(["partition", "partition", "none"]);
  const database = new Database(world);
  const [parts, branches] = [splits ? [1, 2] : [0], forks ? ["left", "right"] : ["left"]];
  const fields = { stream: "record.json.stream", n: "record.json.n" };
  const sqlite = { path: "db", table: "t${record.json.n % 2}", exactlyOnce: true };
  return {
    flag: "--exactly-once",
    extend: ({ steps, sinks }) => ({
      steps: [
        ...steps,
        ...splits ? [{ split: { field: "items", set: fields } }] : [],
        { id: "rows", keep: ["stream", "n", "part"] },
        ...branches.map((id) => ({ id, from: "rows", set: { branch: `"${id}"` } })),
      ],
      sinks: [...sinks, { from: branches, ordering, sqlite }],
    }),
    setFlaky: (isFlaky) => database.isFlaky = isFlaky,
    mend: () => database.acceptAll(),
    check(records, stuck) {
      const counts = database.counts();
      const [repeated] = [...counts].find(([, count]) => count > 1) ?? [];
      if (repeated !== undefined) return world.fail(TABLE_CHECKS.once, `${repeated} is repeated`);
      const owed = records.filter((it) => it.ackedAt !== undefined && !stuck.has(recordKey(it)))
        .flatMap((it) =>
          parts.flatMap((part) => branches.map((to) => `${recordKey(it)}.${part} ${to}`))
        );
      world.coverage.count("records owed to a sink", owed.length);
      const missing = owed.find((key) => !counts.has(key));
      if (missing !== undefined) world.fail(TABLE_CHECKS.all, `${missing} is missing`);
    },
    [Symbol.dispose]: () => database[Symbol.dispose](),
  };
}
