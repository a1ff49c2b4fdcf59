import type { Collection } from "mongodb";
import type { Reporter } from "../../steps/step.ts";
import { codeOf, CODES } from "./client.ts";

/** Gives a new collection a unique index on the key, and warns if an existing one has no index for it. */
export async function prepareIndex(
  collection: Collection,
  key: readonly string[],
  status: Reporter,
): Promise<void> {
  if (key.length === 0 || key.includes("_id")) return;
  try {
    const indexes = await collection.indexes().catch(async (error) => {
      if (codeOf(error) !== CODES.noCollection) throw error;
      await collection.createIndex(new Map(key.map((name) => [name, 1])), { unique: true });
    });
    const hasIndex = indexes?.some((it) => key.includes(Object.keys(it.key)[0] ?? "")) ?? true;
    const name = collection.collectionName;
    const text = `the collection ${name} has no index on ${key.join(", ")}, so each write ` +
      "reads all its documents; create a unique one";
    status.report({
      kind: "warning",
      code: "index_missing",
      key: `index ${name}`,
      text: hasIndex ? undefined : text,
    });
  } catch (error) {
    // A role can have the right to write without that for indexes.
    if (codeOf(error) !== CODES.unauthorized) throw error;
  }
}
