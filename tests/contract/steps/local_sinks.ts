/** The systems of the sinks that need no server. */
import { DatabaseSync } from "node:sqlite";
import { type Fault, type Open, payloadOf, type SinkSystem } from "./contract.ts";

/** The file is replaced by a folder. */
export const displace = (path: string): Fault => async () => {
  await Deno.mkdir(`${path}-away`);
  await Deno.rename(path, `${path}-away/file`);
  await Deno.mkdir(path);
  return async () => {
    await Deno.remove(path);
    await Deno.rename(`${path}-away/file`, path);
  };
};

/** `set` gets the status for all requests, and undefined at the end. */
export const failWith503 =
  (isHanging: boolean, set: (status?: Promise<number>) => void): Fault => () => {
    const { promise, resolve } = Promise.withResolvers<number>();
    set(isHanging ? promise : Promise.resolve(503));
    return Promise.resolve(() => {
      set();
      return Promise.resolve(resolve(503));
    });
  };

export const SINKS: Record<string, Open<SinkSystem>> = {
  file(folder) {
    const path = `${folder}/out.jsonl`;
    const read = async () => (await Deno.readTextFile(path)).trimEnd().split("\n");
    const faults = { outage: displace(path) };
    return Promise.resolve({ options: path, read, badPayload: "two\nlines", ...faults });
  },
  sqlite(folder) {
    const path = `${folder}/out.db`;
    const database = new DatabaseSync(path);
    database.exec("create table t (id integer check (id > 0), text text, amount text)");
    const read = () =>
      Promise.resolve(
        database.prepare("select * from t order by rowid").all().map(({ id, text, amount }) =>
          `{"id":${id},"text":${JSON.stringify(text)},"amount":${amount}}`
        ),
      );
    const outage: Fault = () => {
      database.exec("alter table t rename to away");
      return Promise.resolve(() => Promise.resolve(database.exec("alter table away rename to t")));
    };
    return Promise.resolve({
      options: { path, table: "t" },
      read,
      badPayload: payloadOf(-1),
      outage,
      close: () => Promise.resolve(database.close()),
    });
  },
  http() {
    const bodies: string[] = [];
    let fault: Promise<number> | undefined;
    const server = Deno.serve(
      { hostname: "127.0.0.1", port: 0, onListen() {} },
      async (request) => {
        const body = await request.text();
        const status = await fault ?? (body.includes("bad") ? 422 : 200);
        if (status === 200 && request.method === "POST") bodies.push(...body.trimEnd().split("\n"));
        return new Response(null, { status });
      },
    );
    const failing = (isHanging: boolean) => failWith503(isHanging, (status) => fault = status);
    return Promise.resolve({
      options: { url: `http://127.0.0.1:${server.addr.port}/`, batch: "lines" },
      read: () => Promise.resolve(bodies),
      badPayload: '"bad"',
      outage: failing(false),
      hang: failing(true),
      close: () => server.shutdown(),
    });
  },
};
