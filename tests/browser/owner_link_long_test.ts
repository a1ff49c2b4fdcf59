// On a system whose sockets do not tell their user, the link of the quickstart signs that user in.

import assert from "node:assert/strict";
import { NodeProcess } from "../../scripts/node_process.ts";
import { withTempDir } from "../support/nodes.ts";
import { WITHOUT_SOCKET_OWNERS } from "../support/without_socket_owners.ts";
import { CARD, makeDeadLetter } from "../e2e/security/failing_pipeline.ts";
import { checkAccessibility, openPage, testInBrowser } from "./browser.ts";

testInBrowser(
  "the printed link shows payloads, and the bare address does not",
  (browser) =>
    withTempDir(async (dir) => {
      const ports = ["listen", "raft", "http"].map((port) => `--${port}-addr=127.0.0.1:0`);
      // The quickstart's own pipeline has the name `orders` too.
      await Deno.mkdir(`${dir}/none`);
      await using node = NodeProcess.exec(
        [
          ...WITHOUT_SOCKET_OWNERS.command,
          "quickstart",
          "--log-format=json",
          "--pipelines=none",
          ...ports,
        ],
        { XDG_STATE_HOME: dir },
        dir,
      );
      const { message } = await node.event(/^open the web page/);
      const link = new URL(message.replace("open the web page: ", ""));
      await makeDeadLetter(link.origin, {
        authorization: `Bearer ${link.hash.replace("#token=", "")}`,
      });

      const { page, errors } = await openPage(browser, `${link.origin}/dead-letters`);
      await page.getByText("This page is read-only").waitFor();
      await page.getByText("1 record at stage").waitFor();
      assert.ok(!(await page.content()).includes(CARD));
      await checkAccessibility(page);

      await page.goto(link.href);
      await page.getByRole("link", { name: /^Dead letters/ }).first().click();
      await page.getByText(CARD).first().waitFor();
      assert.equal(await page.getByText("This page is read-only").count(), 0);
      assert.doesNotMatch(page.url(), /token/);
      assert.deepEqual(errors, []);
    }),
);
