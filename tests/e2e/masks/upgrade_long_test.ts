// Pipelines of the last release that now need a decision: `doctor` names them, and their records wait.

import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { join } from "@std/path";
import { checkOut, RELEASE_0_8_0 } from "../../cluster/released_program.ts";
import { post } from "../../cluster/webhooks.ts";
import { TestMirror, withMirrors } from "../../support/postgres/mirror.ts";
import { until } from "../../support/until.ts";

const TABLES = `create table t (id int primary key, email text); insert into t values (1, 'a@x');
  create table secrets (id int primary key)`;

/** The expression of the manual. */
const PLAIN_HASH =
  "record.json.?note.orValue(null) == null ? dyn(null) : sha256(string(record.json.note))";

Deno.test("doctor lists the pipelines of the last release that block, and each remedy ends that", () =>
  withMirrors("installed", async (mirrors) => {
    const { folder } = mirrors;
    await mirrors.node.crash();
    await mirrors.startNode(await checkOut(join(folder, "released"), RELEASE_0_8_0), "upgraded");
    const m = await mirrors.create("mirror");
    await m.from(TABLES);
    const url = mirrors.urlOf("mirror_from");
    const path = join(folder, "hooks.jsonl");
    const apply = (id: string, source: object, step: object) =>
      m.apply({}, {}, { source, steps: [step], sink: { file: join(folder, `${id}.jsonl`) } }, id);
    const plainHash = { mask: { fields: ["note"], with: "hash" } };
    const udp = { socket: { listen: "127.0.0.1:5140", protocol: "udp" } };
    await m.apply({ tables: ["*"], exclude: ["secret"] });
    await apply("hooks", { http: {} }, plainHash);
    await apply("polled", { postgres: { url, table: "t" } }, { mask: ["t.email"] });
    await apply("remote", { postgres: { url: { env: "NOT_SET" }, table: "t" } }, {
      mask: ["email"],
    });
    const service = { grpc: { endpoint: "127.0.0.1:1" }, config: { password: "hunter2-hunter2" } };
    await apply("service", { postgres: { url, table: "t" } }, service);
    await apply("sound", { postgres: { url, table: "t" } }, { mask: ["email"] });
    await apply("syslog", udp, plainHash);
    await m.equal();
    const renamed = await mirrors.create("renamed");
    await renamed.from(TABLES);
    await renamed.apply({}, {}, { steps: [{ mask: ["email"] }] });
    await renamed.equal("select id from t");
    await renamed.from("alter table t rename email to contact");

    const doctor = async () => {
      const { code, stdout, stderr } = await mirrors.cli("doctor");
      return { code, text: stdout + stderr };
    };
    const { code, text } = await doctor();
    assert.equal(code, 1);
    const expected = [
      /hooks will block\n {2}stage mask: secret: is missing.*sha256.*\n {2}its source cannot wait/,
      /mirror will block\n {2}stage source: `exclude`: secret matches no table; did you mean secrets/,
      /polled will block\n {2}stage source: t\.email in `fields` is a path/,
      /remote is not checked\n.*NOT_SET is not set/,
      /renamed will block\n.*table t has lost email, .* its target t has/,
      /service will block\n.*password: contains a secret/,
      /syslog will block\n.*\n {2}its source cannot wait: UDP/,
      /^8 pipelines: 6 will block, 1 not checked$/m,
    ];
    for (const pattern of expected) assert.match(text, pattern);
    for (const id of ["remote", "syslog"]) {
      await mirrors.api(`pipelines/${id}?force=true`, undefined, "DELETE");
    }
    await apply("polled", { postgres: { url, table: "t" } }, { mask: ["email"] });

    await mirrors.node.stop();
    await m.from("insert into secrets values (1); insert into t values (2, 'b@x')");
    await mirrors.startNode(undefined, "upgraded");
    await post(mirrors.node, 1, { note: "5551234" });
    await new TestMirror(mirrors, "hooks").says(/secret: is missing/);
    await m.says(/secret matches no table/);
    await renamed.says(/table t has lost email/);
    await renamed[Symbol.asyncDispose]();
    await until("the service stage blocks", async () => {
      const { stages } = await mirrors.api("pipelines/service");
      return stages.find((it: { blocked_by: string }) => /contains a secret/.test(it.blocked_by));
    });
    await mirrors.api("pipelines/service?force=true", undefined, "DELETE");
    assert.equal((await mirrors.api("pipelines/hooks")).backlog, 1);
    assert.deepEqual(await m.to("select id from t union all select id from secrets"), ["1"]);

    await apply("hooks", { http: {} }, { set: { note: PLAIN_HASH } });
    await m.apply({ tables: ["*"], exclude: ["secrets"] });
    const line = await until(
      "the record arrives",
      async () => await Deno.readTextFile(path).catch(() => "") || undefined,
    );
    assert.deepEqual(JSON.parse(line), { n: 1, note: hash("sha256", "5551234") });
    await m.equal();
    assert.deepEqual(await m.to("select id from secrets"), []);
    assert.deepEqual(await doctor(), { code: 0, text: "4 pipelines: 0 will block\n" });
  }));
