import assert from "node:assert/strict";
import { PROTOS, withNode } from "../support/nodes.ts";
import { checkAccessibility, checkWidths, openPage, testInBrowser } from "./browser.ts";

testInBrowser(
  "the page lists watermarks, and downloads and deletes a checkpoint",
  (browser) =>
    withNode(async (node) => {
      const { http } = await node.process.event("serving");
      const { page, errors } = await openPage(browser, `http://${http}/services?service=vat`);
      await page.getByText("No service has saved a checkpoint.").waitFor();
      const service_id = "shop/<i>vat</i>";
      const data = Uint8Array.from({ length: 256 }, (_, i) => i);
      await node.call(PROTOS.checkpoint.SaveCheckpoint, { service_id, data });
      const watermark = { source_id: "shop", position: "18446744073709551615" };
      await node.call(PROTOS.checkpoint.ReportWatermark, { watermark });
      await page.getByRole("table", { name: "Watermarks" }).getByText(watermark.position).waitFor();
      await page.getByRole("table", { name: "Checkpoints" }).getByText(service_id).waitFor();
      await checkAccessibility(page);
      await checkWidths(page, "checkpoints");

      const download = page.waitForEvent("download");
      await page.getByRole("button", { name: `Download the checkpoint of ${service_id}` }).click();
      assert.deepEqual(await Deno.readFile(await (await download).path()), data);

      await page.getByRole("button", { name: `Delete the checkpoint of ${service_id}` }).click();
      await page.getByRole("button", { name: "Delete checkpoint", exact: true }).click();
      await page.getByText("No service has saved a checkpoint.").waitFor();

      const reversing = { service_id: "a\u202eb", checkpoint_id: "c\u2066d" };
      await node.call(PROTOS.checkpoint.SaveCheckpoint, reversing);
      await page.getByText("a\\u202eb").waitFor();
      assert.doesNotMatch(await page.content(), /\p{Bidi_Control}/u);

      await node.call(PROTOS.checkpoint.CommitOffset, { source_id: "other", offset: 1 });
      await page.getByRole("table", { name: "Offsets" }).waitFor();
      await page.getByRole("searchbox", { name: "Pipeline or id" }).fill("shop");
      await page.getByText("No offset matches “shop”.").waitFor();
      await page.getByText("No checkpoint matches “shop”.").waitFor();
      await page.getByRole("table", { name: "Watermarks" }).waitFor();
      assert.deepEqual(errors, []);
    }),
);
