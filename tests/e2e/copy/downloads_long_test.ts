import assert from "node:assert/strict";
import { zipOf } from "../../../lib/formats/xlsx/fixtures_test.ts";
import { copy, jobFolder, read } from "../../support/jobs.ts";

const DOCUMENT = '{"data":[{"id":1,"buyer":{"name":"Ann"}}]}';

Deno.test("copy replaces a file from a URL only if the download is whole, and hides its secrets", async () => {
  await using server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, (request) => {
    const isAllowed = request.headers.get("authorization") === "Bearer hunter2";
    return isAllowed ? new Response(DOCUMENT) : new Response(request.url, { status: 401 });
  });
  await using folder = await jobFolder({ "out.csv": "old\n" });
  const url = `http://127.0.0.1:${server.addr.port}/dump?s=hunter2hunter2`;
  const args = [url, "out.csv", "--replace", "--read", "items=data", "--flatten"];
  const refused = await copy(folder.path, args);
  assert.equal(refused.code, 1);
  assert.match(refused.err, /responded with 401.*\n {2}with copy: --http-header/);
  assert.equal(await read(folder.path, "out.csv"), "old\n");
  const printed = await copy(folder.path, [...args, "--print"]);
  assert.doesNotMatch(refused.err + printed.out, /hunter2/);
  const header = ["--http-header", "Authorization=env:TOKEN"];
  await copy(folder.path, [...args, ...header], { env: { TOKEN: "Bearer hunter2" } });
  assert.equal(await read(folder.path, "out.csv"), "id,buyer_name\n1,Ann\n");
});

Deno.test("copy writes a file for each file of an archive, and only into its target", async () => {
  await using folder = await jobFolder();
  const archive = zipOf({ "../a.csv": "id\n1\n", "/x/b.json": '[{"id":2}]' });
  await Deno.writeFile(`${folder.path}/in.zip`, archive);
  const { code, err } = await copy(folder.path, ["in.zip", "out/*.csv", "--file-column", "file"]);
  assert.equal(code, 0, err);
  assert.equal(await read(folder.path, "out/a.csv"), "id,file\n1,in.zip/../a.csv\n");
  assert.equal(await read(folder.path, "out/b.csv"), "id,file\n2,in.zip//x/b.json\n");
});
