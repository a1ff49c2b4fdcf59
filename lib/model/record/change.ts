/** `read` is a row of a table's first read, or of a later read in place of its changes. */
export type ChangeOp = "read" | "insert" | "update" | "delete" | "truncate";

const OPERATIONS: ReadonlySet<string> = new Set(["read", "insert", "update", "delete", "truncate"]);

/**
 * What a record says about a change of a table. It is a view of the metadata, which carries the change on the wire and
 * on disk. Any service can set or remove that metadata, so each field can be missing by itself.
 */
export class Change {
  constructor(private readonly metadata: ReadonlyMap<string, string>) {}

  /** The operation; undefined for a record that is no change, and `other` for a name that is not known. */
  get op(): ChangeOp | "other" | undefined {
    const name = this.opName;
    return name === undefined || OPERATIONS.has(name) ? name as ChangeOp | undefined : "other";
  }

  get opName(): string | undefined {
    return this.metadata.get("op");
  }

  get schema(): string | undefined {
    return this.metadata.get("schema");
  }

  get table(): string | undefined {
    return this.metadata.get("table");
  }

  /** The position of the change in the database's log. */
  get lsn(): string | undefined {
    return this.metadata.get("lsn");
  }

  /** A value that all changes of one transaction share. A row that was read has none. */
  get transaction(): string | undefined {
    return this.metadata.has("commit_time") ? this.lsn : undefined;
  }

  /** The columns whose large values an update leaves out, as a JSON list. */
  get unchanged(): string | undefined {
    return this.metadata.get("unchanged");
  }

  /** Returns the metadata for a delete of the same row. */
  toDeleteMetadata(): ReadonlyMap<string, string> {
    const metadata = new Map(this.metadata).set("op", "delete");
    metadata.delete("old");
    metadata.delete("unchanged");
    return metadata;
  }
}
