import * as z from "zod";
import { count, time } from "./common.ts";
import { heldPartition } from "./pipelines.ts";

export const node = z.object({
  id: count,
  address: z.string(),
  role: z.enum(["leader", "follower", "candidate", "learner", "worker", "awaited", "unspecified"]),
  is_healthy: z.boolean(),
  last_contact: time.nullable(),
  match_index: count.describe("Only the leader knows that of other nodes"),
  version: z.string(),
  partitions_owned: count.nullable(),
  partitions_active: count.nullable().describe("Those that have not ended and are not disabled"),
  load: z.number().nullable().describe("How busy the main thread is, from 0 to 1"),
  dead_letters: count.nullable().describe("Dead letters that the node stores"),
  memory_bytes: count.nullable(),
  disk_free_bytes: count.nullable(),
  disk_total_bytes: count.nullable(),
  http_url: z.string().nullable().describe("URL of its web page and HTTP API for other hosts"),
});

export const cluster = z.object({
  cluster_id: z.string(),
  node_id: count.describe("The node that responds"),
  version: z.string(),
  leader_id: count.nullable(),
  next_node_id: count.describe("An id that no member or removed node has"),
  term: count,
  revision: count,
  health: z.enum(["healthy", "degraded", "unhealthy", "unspecified"]),
  warnings: z.array(z.string()),
  is_insecure: z.boolean().describe("Everyone who can reach the node has full access"),
  nodes: z.array(node),
  held: z.array(heldPartition).describe("Partitions with records that wait for an absent node"),
});

/** Who is signed in. */
export const session = z.object({
  name: z.string().describe("Name of the token; empty without authentication"),
  role: z.enum(["viewer", "operator", "admin", "source", "worker", "sidecar"]),
  only: z.array(z.string()).describe("Patterns of the names that it may use; empty for all"),
  needs_token: z.boolean().describe("Whether clients have to sign in"),
  is_other_user: z.boolean().describe("The node has no tokens, and another user runs it"),
});
