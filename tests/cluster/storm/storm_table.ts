// A table without a key that gets the records of the storm with `exactlyOnce`, over connections that break.

import assert from "node:assert/strict";
import postgres from "postgres";
import type { Stage } from "../../../proto/gen/conveyor_etl/router/Stage.ts";
import { TcpProxy } from "../../support/network/tcp_proxy.ts";
import { TestPostgres } from "../../support/postgres/start.ts";

export class StormTable {
  private constructor(
    private readonly server: TestPostgres,
    readonly proxy: TcpProxy,
    private readonly host: string,
  ) {}

  static async start(host: string): Promise<StormTable> {
    const server = await TestPostgres.start("server");
    const proxy = await TcpProxy.listen({ host, port: 0 }, {
      host: "127.0.0.1",
      port: server.port,
    });
    return new StormTable(server, proxy, host);
  }

  /** The stages from the sources to the table. */
  get stages(): Stage[] {
    // The addresses of the lab count as public.
    const url = `postgres://postgres@${this.host}:${this.proxy.port}/postgres?sslmode=disable`;
    const place = "record.source_id + '/' + string(record.partition)";
    return [{
      id: "keep",
      stage_type: "STAGE_TYPE_TRANSFORM",
      builtin: "set",
      config: { place },
    }, {
      id: "out",
      stage_type: "STAGE_TYPE_SINK",
      builtin: "postgres",
      config: { url, table: "storm", create: "true", exactlyOnce: "true" },
    }];
  }

  async check(records: number): Promise<string> {
    const sql = postgres(this.server.url);
    const [found] =
      await sql`select count(*)::int as rows, count(distinct (place, i))::int as records
      from storm`.finally(() => sql.end());
    assert.deepEqual({ ...found }, { rows: records, records });
    return `the table has ${records} rows`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.proxy.close();
    await this.server[Symbol.asyncDispose]();
  }
}
