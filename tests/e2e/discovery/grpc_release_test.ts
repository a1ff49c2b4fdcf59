import { run } from "../../support/commands.ts";
import { needs, toolPath } from "../../support/needs/mod.ts";
import { CLIENT, followReplacement } from "./replacement.ts";

Deno.test("a gRPC client that dials dns:// follows an instance that is replaced", () =>
  followReplacement(["grpc.dns_min_time_between_resolutions_ms=100"]));

Deno.test("the gRPC client passes ruff and mypy", async () => {
  await needs("python-checks");
  await run(
    toolPath("python-checks/bin/ruff"),
    "check",
    "--no-cache",
    "--target-version=py315",
    CLIENT,
  );
  const flags = ["--strict", "--ignore-missing-imports", "--cache-dir=/dev/null"];
  await run(toolPath("python-checks/bin/mypy"), ...flags, CLIENT);
});
