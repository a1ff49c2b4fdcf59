import { join } from "@std/path";
import { clientSecurity, TestAuthority, tlsFlags } from "../../tests/support/certificates.ts";
import { GrpcClient } from "../../tests/support/grpc_client.ts";
import { withTempDir } from "../../tests/support/nodes.ts";
import { createPipeline } from "../../tests/support/user_pipelines.ts";
import { NodeProcess } from "../node_process.ts";
import { type Bench, format, percentile } from "./bench.ts";
import { encodeBatches, pushBatches, scaleLoad, SOURCE } from "./support/record_source.ts";
import { LARGE_BUFFER } from "./records.ts";
import { secondsOf } from "./support/services.ts";

const LOAD = { payloadBytes: 200, batchSize: 100, recordCount: 200_000 };
const ROUNDS = 5;

type Security = "plain" | "TLS";

export const tls: Bench = {
  name: "tls",
  title: "records that one node accepts durably, with and without TLS in turns",
  async run({ scale }) {
    const load = scaleLoad(LOAD, scale);
    const batches = encodeBatches(load);
    const rates: Record<Security, number[]> = { plain: [], TLS: [] };
    for (let round = 0; round < ROUNDS; round++) {
      for (const security of ["plain", "TLS"] as const) {
        const seconds = await withClient(security, async (client) => {
          await createPipeline(client, { id: "bench", edges: [[SOURCE, "sink"]], services: {} });
          return await secondsOf(() => pushBatches(client, batches, load));
        });
        rates[security].push(load.recordCount / seconds);
      }
    }
    const [plain, secure] = [percentile(rates.plain, 0.5), percentile(rates.TLS, 0.5)];
    return [
      ["median", "records/s", "ratio"],
      ["plain", format(plain), format(1, 2)],
      ["TLS", format(secure), format(secure / plain, 2)],
    ];
  },
};

/** Runs `body` with a client of a new node. */
function withClient<T>(security: Security, body: (client: GrpcClient) => Promise<T>): Promise<T> {
  return withTempDir(async (dir) => {
    const authority = await TestAuthority.create(join(dir, "certs"));
    const [isSecure, dataDir] = [security === "TLS", join(dir, "data")];
    const flags = isSecure ? tlsFlags(await authority.node("node-1")) : [];
    const process = NodeProcess.start({ dataDir, flags, env: LARGE_BUFFER });
    try {
      const channel = isSecure
        ? clientSecurity("127.0.0.1", await authority.client("source"))
        : undefined;
      using client = new GrpcClient(await process.address(), channel);
      return await body(client);
    } finally {
      await process.stop("SIGKILL");
    }
  });
}
