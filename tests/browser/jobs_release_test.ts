// Backfills, cancellation, edits and roles on the pages of jobs.

import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { jobManifest, YEARLY } from "../support/job_manifests.ts";
import { PROTOS } from "../support/nodes.ts";
import { bearer } from "../support/secure_node.ts";
import { checkAccessibility, checkWidths, openPage, testInBrowser } from "./browser.ts";
import { press, readColumn, withJobNode } from "./job_node.ts";

const PHONE = { viewport: { width: 390, height: 844 } };
const ENDLESS = "source: { generate: { rate: 5 } }, sink: { stdout: {} }";
const ADMIN_TOKEN = "an-administrator-token-of-this-test";

function createPayments(path: string): void {
  using database = new DatabaseSync(path);
  database.exec(`create table payment (id integer primary key, paid text);
    insert into payment values (1, '2020-06-01 12:00:00'), (2, '2021-06-01 12:00:00'),
      (3, '2022-06-01 12:00:00')`);
}

testInBrowser(
  "an operator backfills, cancels, pauses and deletes on a phone",
  (browser) =>
    withJobNode(async ({ url, dir, call, apply }) => {
      createPayments(`${dir}/app.db`);
      const period = "paid >= :start and paid < :end";
      await apply(
        "payments",
        `${YEARLY},
      source: { sqlite: { path: ${dir}/app.db, query: "select * from payment where ${period}" } },
      sink: { sqlite: { path: ${dir}/bi.db, table: payment, create: true, replaceWhere: "${period}" } }`,
      );
      const { page, errors } = await openPage(browser, `${url}/jobs/payments`, PHONE);
      await press(page, "Backfill…");
      await page.getByLabel("From", { exact: true }).fill("2020-01-01");
      await page.getByLabel("To (not included)").fill("next year");
      await press(page, "Backfill payments");
      await page.getByText("to: must be a date or time").waitFor();
      await page.getByLabel("To (not included)").fill("2022-01-01");
      await press(page, "Backfill payments");
      await page.getByRole("link", { name: /^Run 2: succeeded, 2021-01-01T00:00:00\+01:00/ })
        .waitFor();
      assert.deepEqual(readColumn(`${dir}/bi.db`, "select id from payment order by 1"), [1, 2]);
      await press(page, "Pause…");
      await press(page, "Pause payments");
      await page.getByRole("button", { name: "Resume…" }).waitFor();
      assert.equal((await call("GET /api/jobs/{id}", { id: "payments" })).is_paused, true);

      const id = `bi/${"long-".repeat(12)}name`;
      await apply(`${id.slice(3)}, namespace: bi`, `after: [default/payments], ${ENDLESS}`);
      await call("POST /api/jobs/{id}/run", { id });
      await page.getByRole("link", { name: "Jobs", exact: true }).click();
      await page.getByRole("link", { name: "Run 1: running, manual" }).waitFor();
      await checkAccessibility(page);
      await checkWidths(page, "jobs");
      await page.setViewportSize(PHONE.viewport);
      await page.getByRole("link", { name: "Run 1: running, manual" }).click();
      await page.getByText(/^[1-9]\d* records so far$/).waitFor();
      await checkWidths(page, "running");
      await press(page, "Cancel run…");
      await press(page, `Cancel run 1 of ${id}`);
      await page.getByRole("link", { name: "Run 1: cancelled, manual" }).waitFor();
      await press(page, "Delete…");
      await press(page, `Delete ${id}`);
      await page.getByRole("heading", { name: "1 job" }).waitFor();
      assert.deepEqual(errors, []);
    }),
);

testInBrowser(
  "the editor creates a job, and undoes no edit of another client",
  (browser) =>
    withJobNode(async ({ url, call, apply }) => {
      const { page, errors } = await openPage(browser, `${url}/jobs`);
      await page.getByRole("link", { name: "New job" }).click();
      await press(page, "Apply nightly");
      await page.waitForURL(`${url}/jobs/nightly`);
      await page.getByRole("link", { name: "Edit" }).click();
      await page.getByRole("button", { name: "Nothing to apply" }).waitFor();
      await page.locator(".cm-content").fill(jobManifest("nightly"));
      await page.getByRole("button", { name: "Apply nightly", disabled: false }).waitFor();
      await apply("nightly", ENDLESS);
      await press(page, "Apply nightly");
      await page.getByText("version 1 was expected, but it has version 2 now").waitFor();
      await page.getByRole("button", { name: "Keep my text as it is" }).waitFor();
      assert.equal((await call("GET /api/jobs/{id}", { id: "nightly" })).version, 2);

      const manifest = Array.from({ length: 101 }, (_, i) => jobManifest(`a${i}`)).join("");
      await call("POST /api/manifests/apply", { manifest });
      const list = await openPage(browser, `${url}/jobs`);
      await list.page.getByText("100 of 102 are shown").waitFor();
      await list.page.getByRole("link", { name: "Next page" }).click();
      await list.page.getByRole("link", { name: "nightly" }).waitFor();
      assert.deepEqual([...errors, ...list.errors], []);
    }),
);

testInBrowser(
  "a viewer sees its jobs without their records, and what it may not do",
  (browser) =>
    withJobNode(async ({ node, url, dir, call, apply }) => {
      await Deno.writeTextFile(`${dir}/in.jsonl`, '{"n":"1"}\n{"n":"top-secret"}\n');
      await apply(
        "team-a",
        `source: { file: ${dir}/in.jsonl },
      steps: [{ filter: "int(record.json.n) > 0" }], sink: { stdout: {} }`,
      );
      await apply("other", ENDLESS);
      await call("POST /api/jobs/{id}/run", { id: "team-a" });
      const request = { name: "ann", role: "ROLE_VIEWER" as const, only: ["team-*"] };
      const { token } = await node.call(PROTOS.access.CreateToken, request, bearer(ADMIN_TOKEN));
      const { page, errors } = await openPage(browser, `${url}/jobs`);
      await page.getByRole("textbox", { name: "Token" }).fill(token);
      await page.keyboard.press("Enter");
      await page.getByRole("heading", { name: "1 job" }).waitFor();
      await page.getByRole("link", { name: "Run 1: dead letters, manual" }).waitFor();
      await page.getByRole("link", { name: "team-a", exact: true }).first().click();
      await page.getByText("The role viewer can't change or run anything").waitFor();
      await page.getByText("hidden from this client").first().waitFor();
      assert.doesNotMatch(await page.content(), /top-secret/);
      await checkWidths(page, "viewer");
      await page.getByRole("link", { name: "Show 1" }).click();
      await page.waitForURL(`${url}/dead-letters?pipeline=team-a`);
      await page.goto(`${url}/jobs/other`);
      await page.getByText('it may not use "other"').waitFor();
      assert.deepEqual(errors, []);
    }, ADMIN_TOKEN),
);
