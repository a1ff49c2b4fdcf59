import type { Input, Output, RouteName } from "../../../http/api/contract.ts";
import { send } from "./client.ts";
import { RequestError } from "./errors.ts";

/** Time until the response begins. */
const RESPONSE_MS = 5_000;
/** The node sends something every 2 s. */
const SILENCE_MS = 6_000;

type Listeners<Event> = {
  /** The node has sent something, and its events are passed on. */
  readonly onAlive?: () => void;
  readonly onEvent: (event: Event) => void;
};

/**
 * Reads a stream of events until it fails: with RequestError if the node refuses it, with another error if the
 * node doesn't respond. `EventSource` says neither why it has ended, nor notices a node that hangs.
 */
export async function readEvents<Name extends RouteName>(
  route: Name,
  input: Input<Name>,
  signal: AbortSignal,
  { onAlive, onEvent }: Listeners<Output<Name>>,
): Promise<never> {
  const silence = new AbortController();
  const expectWithin = (ms: number) => setTimeout(() => silence.abort(), ms);
  let timer = expectWithin(RESPONSE_MS);
  try {
    const response = await send(route, input, AbortSignal.any([signal, silence.signal]));
    let text = "";
    for await (const part of response.body!.pipeThrough(new TextDecoderStream())) {
      clearTimeout(timer);
      timer = expectWithin(SILENCE_MS);
      const events = (text + part).split("\n\n");
      text = events.pop() ?? "";
      for (const event of events) {
        const [, failure, data] = /^(event: failure\n)?data: (.*)$/s.exec(event) ?? [];
        if (data === undefined) continue;
        if (failure !== undefined) throw new RequestError(response.status, JSON.parse(data));
        onEvent(JSON.parse(data));
      }
      onAlive?.();
    }
    throw new Error("the node has ended the stream");
  } finally {
    clearTimeout(timer);
  }
}
