import { parseAddress } from "../../base/config/mod.ts";
import { messageOf } from "../../base/mod.ts";
import {
  type PartitionRead,
  PermanentError,
  type SourceContext,
  StepUnavailableError,
} from "../../steps/step.ts";
import { Inbox } from "./inbox.ts";
import type { Options } from "./options.ts";
import { TcpReceiver } from "./tcp.ts";
import { UdpReceiver } from "./udp.ts";

/** Listens until the source is stopped. */
export async function receive(
  options: Options,
  context: SourceContext<"push">,
  read: PartitionRead,
): Promise<void> {
  const { listen, protocol } = options;
  const address = parseAddress(listen);
  if (address === undefined || !context.listenAddresses?.includes(address.hostPort)) {
    throw new PermanentError(
      `steps may not listen on ${listen}; add it to steps.listen in the node's settings`,
    );
  }
  if (read.signal.aborted) return;
  const inbox = new Inbox(options, context, read);
  const Receiver = protocol === "tcp" ? TcpReceiver : UdpReceiver;
  try {
    await new Receiver(options, context, inbox).run(address, read.signal);
  } catch (error) {
    throw new StepUnavailableError(`cannot listen on ${listen}: ${messageOf(error)}`);
  } finally {
    await inbox.close();
  }
}
