import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { systemClock } from "../../base/system.ts";
import { call, record, testContext, withFolder, withSink } from "../../steps/fixtures_test.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import { FILE_SINK } from "./sink.ts";

type Appended = { text: string; error: string; notes: string[] };

/** Appends one record in a job. `old` and the text of the result have one character per byte. */
async function append(old: string, payload: object, options = {}): Promise<Appended> {
  const result: Appended = { text: "", error: "", notes: [] };
  await withFolder(async (folder) => {
    const path = `${folder}/a`;
    await Deno.writeFile(path, Buffer.from(old, "latin1"));
    const status = new StageNotices(systemClock, {
      onNotice: ({ kind, text = "" }) => kind === "note" && result.notes.push(text),
    });
    const context = testContext({ folder, status, mode: { kind: "whole_job", job: {} } });
    await withSink(FILE_SINK, { path, format: "csv", ...options }, context, async (sink) => {
      await call(sink, [record(payload)]).catch((error: Error) => result.error = error.message);
    });
    result.text = Buffer.from(await Deno.readFile(path)).toString("latin1");
  });
  return result;
}

const ROW = { id: 2, net: 2.5 };

Deno.test("rows are appended in the dialect of the file", async () => {
  const cases: [old: string, added: string][] = [
    ["id;net\n1;3\n", "2;2.5\n"],
    ["id\tnet\n", "2\t2.5\n"],
    ["net|id\n3|1\n", "2.5|2\n"],
    ["ID, Net\n1,3\n", "2,2.5\n"],
    ['\xef\xbb\xbf"id";"net"\r\n1;3,25\r\n', "2;2,5\r\n"],
    ['id,net\n1,"3,25"\n', '2,"2,5"\n'],
    ['id,net\n"1,5",3\n', "2,2.5\n"],
    ["id;net\n1;1,250\n", "2;2.5\n"],
    ["sep=;\r\nid;net\r\n1;3", "\r\n2;2.5\r\n"],
    ["id;net", "\n2;2.5\n"],
    ["id;net\n1", "\n2;2.5\n"],
    ["id;net;street\n1;3,25;\xe9\n", "2;2,5;\n"],
  ];
  for (const [old, added] of cases) {
    assert.deepEqual(await append(old, ROW), { text: old + added, error: "", notes: [] });
  }
});

Deno.test("a column that is added to a file is reported", async () => {
  const { text, notes } = await append("sep=;\r\nID;x\r\n1;a\r\n", ROW);
  assert.equal(text, "sep=;\r\nID;x;net\r\n1;a;\r\n2;;2.5\r\n");
  assert.match(notes.join(), /added the column "net"/);
  assert.equal((await append("ID\n1\n", { id: 2, ID: 3 })).text, "ID,id\n1,\n3,2\n");
});

Deno.test("a file whose dialect cannot be followed stays as it is", async () => {
  const utf16 = Buffer.from("\ufeffid,net\r\n", "utf16le").toString("latin1");
  const cases: [old: string, error: RegExp, payload?: object, options?: object][] = [
    [utf16, /is UTF-16/],
    [utf16, /is UTF-16/, ROW, { format: "jsonl" }],
    ["id,net\r1,3\r", /end with CR alone/],
    ["id;net\n1;3", /has ";" between its columns/, ROW, { delimiter: "," }],
    ["id;net, tax\n1;2,50\n", /both "," and ";" can separate/],
    ["id;net;stra\xdfe\n1;3;a\n", /has a header that is not UTF-8/],
    ["id,name\n1,Zo\xeb\n", /is not UTF-8/, { id: 2, name: "é" }],
    ["1,3\n4,5\n", /has the columns "1", "3", but the input has only others: "id", "net"/],
    ['[\n  {"id": 1}\n]', /has JSON/],
  ];
  for (const [old, message, payload = ROW, options] of cases) {
    const { text, error } = await append(old, payload, options);
    assert.match(error, message);
    assert.equal(text, old);
  }
});
