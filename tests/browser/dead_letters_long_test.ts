// More dead letters than a node reads for their reasons, with tokens that are limited to one pipeline.

import assert from "node:assert/strict";
import { PROTOS, runProgram, withNode, withTempDir } from "../support/nodes.ts";
import { GrpcClient } from "../support/grpc_client.ts";
import { ADMIN_TOKEN, bearer } from "../support/secure_node.ts";
import { openPage, testInBrowser } from "./browser.ts";

/** Of three records, one is filtered and two fail, for different reasons. */
const manifest = (name: string, count: number) => `
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: ${name} }
spec:
  source: { generate: { rate: 10000, count: ${count}, template: { n: record.sequence_number % 3 } } }
  steps: [{ filter: "record.json.n == 2 ? record.json.missing : 1 / int(record.json.n) < 0" }]
  sink: { stdout: {} }
`;

testInBrowser(
  "the page says how many dead letters it discards, and its command does the same",
  (browser) =>
    withTempDir(async (dir) => {
      await Deno.writeTextFile(`${dir}/token`, ADMIN_TOKEN);
      await Deno.writeTextFile(
        `${dir}/all.yaml`,
        `${manifest("own", 1_800)}---${manifest("other", 3)}`,
      );
      await withNode(async (node) => {
        using client = new GrpcClient(node.address);
        const url = `http://${(await node.process.event("serving")).http}`;
        const { page, errors } = await openPage(browser, `${url}/dead-letters`);
        const signIn = async (role: "ROLE_OPERATOR" | "ROLE_VIEWER") => {
          const request = { name: role, role, only: ["own"] };
          const { token } = await client.call(
            PROTOS.access.CreateToken,
            request,
            bearer(ADMIN_TOKEN),
          );
          await page.getByRole("textbox", { name: "Token" }).fill(token);
          await page.keyboard.press("Enter");
          await page.getByRole("heading", { name: "Dead letters" }).waitFor();
        };
        await signIn("ROLE_OPERATOR");
        await page.getByText("1,200 records in 1 pipeline, for at least 2 reasons").waitFor();
        await page.getByRole("button", { name: "Discard 1,200…" }).waitFor();

        const [reason = ""] = await page.getByRole("combobox", { name: "Reason" }).selectOption({
          index: 1,
        });
        await page.getByRole("button", { name: /Discard at least \d+/ }).click();
        await page.getByRole("heading", { name: "Discard 600 dead letters of own?" }).waitFor();
        const command = await page.getByRole("dialog").locator("code").innerText();
        const mark = command.split(" ")[4] ?? "";
        assert.equal(command, `conveyor-etl-router dead discard own ${mark} --reason '${reason}'`);
        await page.getByRole("button", { name: "Cancel" }).click();
        const env = { CONVEYOR_SERVER: node.address, CONVEYOR_TOKEN: ADMIN_TOKEN };
        const { stdout } = await runProgram(["dead", "discard", "own", mark, "--reason", reason], {
          env,
        });
        assert.equal(stdout, "600 records discarded\n");
        await page.getByText("600 records in 1 pipeline, for 1 reason").waitFor();

        await page.getByRole("button", { name: "Sign out" }).click();
        await signIn("ROLE_VIEWER");
        await page.goto(`${url}/pipelines/own`);
        await page.getByText("Sampling records requires the role operator").waitFor();
        assert.deepEqual(errors, []);
      }, { flags: [`--admin-token-file=${dir}/token`, `--pipelines=${dir}`] });
    }),
);
