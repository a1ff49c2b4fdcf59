import assert from "node:assert/strict";
import { PROTOS } from "../../support/nodes.ts";
import { PostingNode, webService } from "../../support/posting_node.ts";
import { until } from "../../support/until.ts";

Deno.test("a replay skips a change of an earlier step", () =>
  PostingNode.run({}, async (posting) => {
    let status = 422;
    await using service = webService(() => status);
    const sink = { http: { url: service.url } };
    const apply = (version: string) =>
      posting.apply({ p: { steps: [{ set: { version } }], sink } });
    await apply("1");
    await posting.post("p", { id: 1 });
    await posting.when("p", (it) => it.dead_letters === 1);
    await apply("2");
    status = 200;
    await posting.node.call(PROTOS.admin.ReplayDeadRecords, { pipeline_id: "p" });
    assert.equal(await until("the replay", () => service.received[0]), '{"id":1,"version":1}');
  }));
