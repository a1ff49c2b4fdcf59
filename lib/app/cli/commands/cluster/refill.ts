import { refillRecords } from "../../../restore/mod.ts";
import { asCommand } from "../../output/backup_info.ts";
import type { Invocation } from "../../command.ts";
import { EXIT } from "../../errors.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output/output.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const { dataDir = "", force } = invocation;
  const { nodeId, movedTo, hasCopies } = await asCommand(() => refillRecords(dataDir, force));
  const data = { node_id: nodeId, data_dir: dataDir, moved_to: movedTo, has_copies: hasCopies };
  printResult(io, invocation, data, () => {
    const next = hasCopies
      ? "It gets the records and dead letters that have copies back from the other nodes."
      : "Its waiting records and dead letters are lost, unless their sources send them again.";
    return `moved the record files of node ${nodeId} to ${movedTo}
Start the node. ${next}
Delete that folder when you no longer need it.`;
  });
  return EXIT.ok;
}
