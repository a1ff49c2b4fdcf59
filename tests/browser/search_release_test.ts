// Finds records among many dead letters, passing records and waiting ones: by command and in the page.

import assert from "node:assert/strict";
import { runProgram, withNode, withTempDir } from "../support/nodes.ts";
import { until } from "../support/until.ts";
import { checkAccessibility, checkWidths, openPage, testInBrowser } from "./browser.ts";

/** `DEAD_LETTERS=100000` takes a minute longer. */
const COUNT = Number(Deno.env.get("DEAD_LETTERS") ?? 10_000);
const [ALL, FAILED] = [COUNT, COUNT / 100].map((count) => count.toLocaleString("en-US"));
const MARKUP = "<img src=x onerror=alert(1)>";

const manifests = (dir: string) => `
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: orders }
spec:
  source: { file: ${dir}/orders.jsonl }
  steps: [{ set: { gross: record.json.net * 2 } }]
  sink: { file: ${dir}/paid.jsonl }
---
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: live }
spec:
  source: { generate: { rate: 100, template: { n: record.sequence_number % 50, note: '"${MARKUP}"' } } }
  sink: { file: ${dir}/live.jsonl }
`;

/** Every hundredth has no customer. */
const order = (id: number) =>
  JSON.stringify({ id, ...(id % 100 !== 0 && { customer: id % (COUNT / 5) }), note: MARKUP });

testInBrowser(
  "an expression finds records, and changes no others",
  (browser) =>
    withTempDir(async (dir) => {
      const lines = Array.from({ length: COUNT }, (_, id) => `${order(id)}\n`);
      await Deno.writeTextFile(`${dir}/orders.jsonl`, lines.join(""));
      await Deno.writeTextFile(`${dir}/all.yaml`, manifests(dir));
      const env = {
        CONVEYOR_STEPS__PATHS: dir,
        CONVEYOR_RECORDS__MAX_DEAD_LETTERS_IN_A_ROW: "1000000",
      };
      await withNode(async (node) => {
        const cli = (...args: string[]) =>
          runProgram(args, { env: { CONVEYOR_SERVER: node.address } });
        const url = `http://${(await node.process.event("serving")).http}`;
        const deadCount = async () =>
          (await (await fetch(`${url}/api/pipelines/orders`)).json()).dead_letters;
        await until("all are dead letters", async () => await deadCount() === COUNT || undefined);

        const { page, errors } = await openPage(browser, `${url}/dead-letters`);
        const search = async (where: string) => {
          await page.getByRole("searchbox", { name: "Where" }).fill(where);
          await page.keyboard.press("Enter");
        };
        await search("record.json.customer ==");
        await page.getByRole("alert").getByText(/where: /).waitFor();

        await search("id");
        await page.getByRole("link", { name: "orders.jsonl line 18", exact: true }).waitFor();
        await page.getByText("Read as text in the payload").waitFor();

        // The first part ends at its first match, and the second is held back until the cancellation.
        await page.route(/dead-letters\/search/, (route, request) => {
          if (!request.url().includes("after=")) {
            route.continue({ url: `${request.url()}&limit=1` });
          }
        });
        await search("record.json.customer == 17");
        await page.getByText(new RegExp(`^[1-9]\\d* of ${ALL} dead letters searched`)).waitFor();
        await page.getByRole("button", { name: "Cancel search" }).click();
        await page.getByText(/^Stopped: /).waitFor();
        await page.unrouteAll();
        await page.getByRole("button", { name: "Continue search" }).click();
        await page.getByRole("heading", { name: "5 matches", exact: true }).waitFor();
        await page.getByText(`The expression failed for ${FAILED} of ${ALL} records`).waitFor();
        await checkAccessibility(page);
        await checkWidths(page, "search");
        await page.getByRole("button", { name: "Discard…" }).click();
        await page.getByRole("button", { name: "Discard 1 record" }).click();
        await page.getByRole("button", { name: "Discard 4…" }).click();
        await page.getByRole("dialog").getByText("--where 'record.json.customer == 17'").waitFor();
        await page.getByRole("button", { name: "Discard 4 records" }).click();
        await page.getByText("4 records discarded").waitFor();
        assert.equal(await deadCount(), COUNT - 5);

        await page.goto(`${url}/pipelines/live`);
        await search("record.json.n == 7");
        const tapped = page.getByRole("table", { name: /Records passing/ });
        await until("only matches are shown", async () => {
          const payloads = await tapped.locator("code").allTextContents();
          return payloads.length > 1 && payloads.every((it) => it.includes('"n":7,')) || undefined;
        });
        const tap = await cli(
          "tap",
          "live",
          "--where",
          "record.json.n == 9",
          "--limit=2",
          "-o=json",
        );
        assert.deepEqual(tap.stdout.trim().split("\n").map((it) => JSON.parse(it).payload.n), [
          9,
          9,
        ]);

        await cli("pause", "pipeline", "live");
        await page.getByRole("button", { name: "Show the oldest" }).click();
        const waiting = page.getByRole("table", { name: "Waiting" });
        await waiting.getByText(MARKUP).nth(19).waitFor();
        const { records } = JSON.parse((await cli("peek", "live", "--limit=2", "-o=json")).stdout);
        const written = (await Deno.readTextFile(`${dir}/live.jsonl`)).split("\n").length - 1;
        assert.deepEqual(records.map(({ id }: { id: string }) => id), [
          `live/source/0/${written + 1}`,
          `live/source/0/${written + 2}`,
        ]);
        await waiting.getByRole("button").first().click();
        assert.equal(await page.locator("main img").count(), 0);
        await checkAccessibility(page);
        await checkWidths(page, "waiting");
        assert.deepEqual(errors, []);

        const replay = await cli(
          "dead",
          "replay",
          "orders",
          "--where",
          "record.json.customer == 18",
        );
        assert.equal(replay.stdout, "5 records replayed, 5 failed again\n");
        assert.match(
          replay.stderr,
          new RegExp(`^--where failed for ${COUNT / 100} of ${COUNT - 5} records.*no "customer"`),
        );
      }, { flags: [`--pipelines=${dir}`], env });
    }),
);
