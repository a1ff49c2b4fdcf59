// The job `file` without a node: the least that it costs on Deno. It syncs what it writes.

import { convertLines } from "./convert_lines.ts";

type Order = { status: string; net: number; gross?: number };

function step(order: Order): Order | undefined {
  if (order.status === "cancelled") return undefined;
  order.gross = order.net * 1.19;
  return order;
}

const [input = "", output = ""] = Deno.args;
convertLines({ input, output, step, syncsEachWrite: true });
