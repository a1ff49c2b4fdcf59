// The clients of the databases and of Kafka write the rows, and read them back.

import { Buffer } from "node:buffer";
import { Consumer, Producer } from "@platformatic/kafka";
import { TYPE_ROWS } from "../../../scripts/docs/type_table.ts";
import { until } from "../../support/until.ts";
import { type Cell, NAMES } from "./values.ts";

export function createTable(dialect: "postgres" | "mysql", rows: readonly Cell[][]): string {
  const literalOf = (cell: Cell, i: number) => {
    const { type } = TYPE_ROWS[i]!;
    if (cell === null) return "null";
    if (type.kind === "boolean") return cell;
    const hasNanos = type.kind === "timestamp" && type.precision > 6;
    const text = (hasNanos ? `${cell.replace(" ", "T")}Z` : cell).replaceAll("'", "''");
    if (dialect === "postgres") {
      return `'${type.kind === "list" ? `{${text.slice(1, -1)}}` : text}'`;
    }
    return type.kind === "bytes" ? `x'${text.slice(2)}'` : `'${text.replaceAll("\\", "\\\\")}'`;
  };
  const columns = TYPE_ROWS.map((row, i) =>
    `${NAMES[i]} ${dialect === "mysql" ? row.inMysql : row.inPostgres}`
  );
  const options = dialect === "mysql" ? "character set utf8mb4" : "";
  return `create table source (id int primary key, ${columns}) ${options};
    insert into source values ${rows.map((row, id) => `(${id}, ${row.map(literalOf)})`)}`;
}

/** The text of a value in hex, since the client joins those of a row by commas. */
export function mysqlHexOf(name: string, type: string): string {
  const value = /blob|binary/.test(type)
    ? `concat('\\\\x', lower(hex(${name})))`
    : type === "float"
    ? `${name} + 0e0`
    : name;
  return `hex(convert(${value} using utf8mb4))`;
}

export function fromHex(hex: string): Cell {
  return hex === "" ? null : Buffer.from(hex, "hex").toString();
}

export async function produce(
  broker: string,
  topic: string,
  schemaId: number,
  bodies: readonly Buffer[],
): Promise<void> {
  const producer = new Producer({ clientId: "test", bootstrapBrokers: [broker] });
  const header = Buffer.of(0, 0, 0, 0, schemaId, 0);
  const messages = bodies.map((body) => ({ topic, value: Buffer.concat([header, body]) }));
  await until("a leader", () => producer.send({ messages }).catch(() => undefined))
    .finally(() => producer.close());
}

/** Returns the messages in hex. */
export async function consume(broker: string, topic: string, count: number): Promise<string[]> {
  const consumer = new Consumer({ clientId: "test", groupId: topic, bootstrapBrokers: [broker] });
  const found: string[] = [];
  try {
    const options = {
      topics: [topic] as string[],
      mode: "earliest",
      autocommit: false,
      maxWaitTime: 50,
    } as const;
    for await (const { value } of await consumer.consume(options)) {
      if (found.push(value.toString("hex")) === count) break;
    }
    return found;
  } finally {
    await consumer.close(true);
  }
}
