// Jobs whose connection to the target is cut at the commit.

import assert from "node:assert/strict";
import net from "node:net";
import { copy } from "../../support/jobs.ts";
import { type Open, openPair, openPostgres } from "./pair.ts";

const MARKER = "cut-after-this";

/** Cuts the first commit that changes the target. MySQL fills a staging table before, and deletes only in its last transaction. */
async function cutCommit(location: string, when: "before" | "after") {
  const url = new URL(location);
  const address = { host: url.hostname, port: Number(url.port) };
  const isMysql = url.protocol === "mysql:";
  if (isMysql) url.search = "ssl-mode=disabled&get-server-public-key=true";
  const state = { hasCut: false };
  const sockets: net.Socket[] = [];
  const server = net.createServer((client) => {
    const upstream = net.connect(address);
    let isCut = false;
    let hasMarker = false;
    const close = () => [client, upstream].forEach((it) => it.destroy());
    for (const socket of [client, upstream]) {
      sockets.push(socket.on("error", close).on("close", close));
    }
    upstream.on("data", (bytes) => isCut ? close() : client.write(bytes));
    client.on("data", (bytes) => {
      const text = bytes.toString("latin1");
      hasMarker ||= text.includes(isMysql ? "delete from `t`" : MARKER);
      isCut = !state.hasCut && hasMarker && /commit(?!\w)/i.test(text) && !/on commit/i.test(text);
      state.hasCut ||= isCut;
      if (isCut && when === "before") close();
      else upstream.write(bytes);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  url.port = String((server.address() as net.AddressInfo).port);
  return {
    location: url.href,
    state,
    [Symbol.dispose]() {
      for (const socket of sockets) socket.destroy();
      server.close();
    },
  };
}

export async function testLostCommits(t: Deno.TestContext, openTarget: Open): Promise<void> {
  for (const flag of ["--replace", "--sync"]) {
    for (const when of ["before", "after"] as const) {
      await t.step(`${flag}, cut ${when} the server has the commit`, async () => {
        await using pair = await openPair(openPostgres, openTarget);
        const { source, target, folder } = pair;
        await source.run(
          "create table t (id int primary key, v text); insert into t values (1, 'a'), (2, 'b')",
        );
        await pair.sync();
        await source.run(`update t set v = '${MARKER}' where id = 2`);
        using proxy = await cutCommit(target.location, when);
        const { code, out, err } = await copy(folder, [
          source.location,
          proxy.location,
          "--table",
          "t",
          flag,
          "-o",
          "json",
        ]);
        assert.ok(proxy.state.hasCut, err);
        const { pipelines: [{ delivered, discarded, unconfirmed }], loads } = JSON.parse(out);
        const isNew = (await target.run("select v from t where id = 2"))[0] === MARKER;
        if (flag === "--sync") {
          assert.deepEqual([code, isNew, delivered, unconfirmed, loads[0].changed], [
            0,
            true,
            1,
            undefined,
            1,
          ], err);
        } else if (unconfirmed !== undefined) {
          assert.deepEqual([target.dialect, code, delivered, unconfirmed], ["mysql", 1, 0, 2]);
          assert.match(err, /it is unknown whether the target has the new rows/);
        } else {assert.deepEqual(
            [code, delivered, discarded],
            isNew ? [0, 2, undefined] : [1, 0, 2],
            err,
          );}
      });
    }
  }
}
