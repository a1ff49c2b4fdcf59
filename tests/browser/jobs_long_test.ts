// An operator runs a job from its page. A run of another client overtakes a question.

import assert from "node:assert/strict";
import { checkAccessibility, checkWidths, openPage, testInBrowser } from "./browser.ts";
import { press, readColumn, withJobNode } from "./job_node.ts";

testInBrowser(
  "a job runs once for each confirmed question",
  (browser) =>
    withJobNode(async ({ url, dir, call, apply }) => {
      const id = "prices";
      await Deno.writeTextFile(`${dir}/prices.csv`, "item,price\ntea,3.25\ncoffee,4.75\n");
      await apply(
        id,
        `schedule: { cron: "@yearly" }, retries: 0, source: { file: ${dir}/prices.csv },
      sink: { sqlite: { path: ${dir}/shop.db, table: prices, create: true, replace: true } }`,
      );
      const { page, errors } = await openPage(browser, `${url}/jobs`);
      await page.getByRole("link", { name: id, exact: true }).click();
      await press(page, "Run now…");
      await page.getByRole("button", { name: "Run prices", exact: true }).dblclick();
      await page.getByText("run 1 of job prices requested").waitFor();
      await page.getByRole("link", { name: "Run 1: succeeded, manual" }).waitFor();
      const items = readColumn(`${dir}/shop.db`, "select item from prices order by 1");
      assert.deepEqual(items, ["coffee", "tea"]);

      await press(page, "Run now…");
      await Deno.remove(`${dir}/prices.csv`);
      await call("POST /api/jobs/{id}/run", { id });
      await page.getByText("run 2 has failed").waitFor();
      await press(page, "Run prices");
      await page.getByText('job "prices" has run 2 by now').waitFor();
      await page.getByRole("dialog").getByRole("button", { name: "Close" }).click();
      assert.equal((await call("GET /api/jobs/{id}", { id })).last_run?.number, 2);

      await page.getByRole("link", { name: "Run 2: failed, manual" }).press("ArrowLeft");
      await page.keyboard.press("Enter");
      await page.waitForURL(`${url}/jobs/prices/runs/1`);
      await page.reload();
      await page.getByRole("region", { name: "Run 1" }).getByText("Succeeded").waitFor();
      await checkAccessibility(page);
      await checkWidths(page, "job");
      assert.deepEqual(errors, []);
    }),
);
