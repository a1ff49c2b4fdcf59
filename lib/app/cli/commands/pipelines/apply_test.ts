import assert from "node:assert/strict";
import { MANIFESTS, withFiles, withPipeline, withServer } from "../../fixtures_test.ts";

Deno.test("apply creates new pipelines and updates changed ones", () =>
  withFiles(MANIFESTS, (dir) =>
    withServer(async (server, runOnServer) => {
      assert.deepEqual(await runOnServer("apply", "-f", dir, "--dry-run"), {
        code: 0,
        out: "pipeline clean created (dry run)\n",
        err: "",
      });
      assert.equal(server.pipelines.size, 0);
      assert.equal((await runOnServer("apply", "-f", dir)).out, "pipeline clean created\n");
      assert.equal((await runOnServer("apply", "-f", dir)).out, "pipeline clean unchanged\n");
      assert.equal(server.pipelines.get("clean")?.version, 1);

      const path = `${dir}/services.yaml`;
      const text = await Deno.readTextFile(path);
      await Deno.writeTextFile(
        path,
        text.replace('with: "*"', "keep: 2").replace("warehouse:7001", "warehouse:7002"),
      );
      const pipeline = `${dir}/pipelines/clean.yml`;
      await Deno.writeTextFile(
        pipeline,
        (await Deno.readTextFile(pipeline)).replace("dlq: {sink: rejected}", "enabled: false"),
      );
      const changes = `  step mask: config.with: removed
  step mask: config.keep: added 2
  sink warehouse: grpc.endpoint: "warehouse:7001" → "warehouse:7002"
  enabled: true → false
  retry: removed
  dlq: removed
`;
      const dry = await runOnServer("apply", "-f", dir, "--dry-run");
      assert.equal(dry.out, `pipeline clean updated (dry run)\n${changes}`);
      assert.equal(server.pipelines.get("clean")?.version, 1);
      assert.equal(
        (await runOnServer("apply", "-f", dir)).out,
        `pipeline clean updated\n${changes}`,
      );
      assert.equal(server.pipelines.get("clean")?.version, 2);
      assert.deepEqual(JSON.parse((await runOnServer("apply", "-f", dir, "-o", "json")).out), {
        dry_run: false,
        pipelines: [{ pipeline_id: "clean", action: "unchanged" }],
      });
    })));

Deno.test("apply changes nothing if a manifest has an error", () =>
  withFiles(
    { ...MANIFESTS, "x.yaml": "kind: Nothing" },
    (dir) =>
      withServer(async (server, runOnServer) => {
        const { code, out, err } = await runOnServer("apply", "-f", dir);
        assert.deepEqual([code, out], [1, ""]);
        assert.match(err, /x\.yaml:1: kind: must be one of/);
        assert.deepEqual(server.calls, []);
      }),
  ));

Deno.test("apply does not overwrite a concurrent change and applies the other pipelines", () =>
  withPipeline(async ({ server, runOnServer, dir }) => {
    const other = MANIFESTS["pipelines/clean.yml"]?.replace("name: clean", "name: other") ?? "";
    await Deno.writeTextFile(`${dir}/pipelines/other.yml`, other);
    const clean = `${dir}/pipelines/clean.yml`;
    await Deno.writeTextFile(clean, (await Deno.readTextFile(clean)).replace("billing", "sales"));
    let updateCount = 0;
    server.beforeCall = (method) => {
      const stored = server.pipelines.get("clean");
      // The first one is the check.
      if (method === "UpdatePipeline" && ++updateCount > 1 && stored) stored.version += 1;
    };
    const { code, out } = await runOnServer("apply", "-f", dir);
    assert.equal(code, 1);
    assert.match(
      out,
      /^pipeline clean failed: changed by another client; .*ABORTED: version is 2\)\npipeline other created\n$/,
    );
    assert.equal(server.pipelines.get("clean")?.config.metadata["team"], "billing");
  }));

Deno.test("apply changes nothing if one pipeline has another version than expected", () =>
  withPipeline(async ({ server, runOnServer, dir }) => {
    const other = MANIFESTS["pipelines/clean.yml"]?.replace("name: clean", "name: a") ?? "";
    await Deno.writeTextFile(`${dir}/pipelines/a.yml`, other);
    const apply = (version: string) => runOnServer("apply", "-f", dir, "--if-version", version);
    assert.deepEqual(await apply("clean=0"), {
      code: 1,
      out: "pipeline a not applied, since another one has failed\npipeline clean failed: " +
        "it was expected to be new, but exists with version 1; nothing was changed\n",
      err: "",
    });
    assert.match((await apply("clean=1-00000000")).out, /was deleted and created again/);
    assert.match((await apply("a=4")).out, /version 4 was expected, but it was deleted;/);
    assert.match((await apply("claen=1")).err, /have no pipeline or job "claen"/);
    assert.match((await apply("1")).err, /must be NAME=VERSION/);
    assert.deepEqual([...server.pipelines.keys()], ["clean"]);
    assert.equal((await apply("clean=1")).out, "pipeline a created\npipeline clean unchanged\n");
  }));

Deno.test("apply enables a disabled pipeline only if the manifest says so", () =>
  withFiles(MANIFESTS, (dir) =>
    withServer(async (_server, runOnServer) => {
      const path = `${dir}/pipelines/clean.yml`;
      const text = await Deno.readTextFile(path);
      const applyWith = async (line: string) => {
        await Deno.writeTextFile(path, text.replace("dlq: {sink: rejected}", line));
        return (await runOnServer("apply", "-f", dir)).out;
      };
      await applyWith("enabled: false");
      assert.equal(await applyWith(""), "pipeline clean unchanged\n");
      assert.match(await applyWith("enabled: true"), /enabled: false → true/);
    })));
