import { messageOf } from "../../base/mod.ts";
import { type Client, codeOf, CODES } from "./client.ts";

/** `unknown`: the user lacks the permission `configure`. */
export type ExchangeKind = "delayed" | "plain" | "unknown";

/** AMQP names the type of an exchange only in the refusal of a declaration that differs from it. */
export async function findExchangeKind({ model }: Client, exchange: string): Promise<ExchangeKind> {
  // The server's own exchanges have plain types, and cannot be declared.
  if (exchange.startsWith("amq.")) return "plain";
  const channel = (await model.createChannel()).on("error", () => {});
  try {
    // The declaration would create a missing exchange.
    await channel.checkExchange(exchange);
    await channel.assertExchange(exchange, "direct");
  } catch (error) {
    if (codeOf(error) === CODES.accessRefused) return "unknown";
    if (codeOf(error) !== CODES.preconditionFailed) throw error;
    return /'type'.* current is '+x-delayed-message'/.test(messageOf(error)) ? "delayed" : "plain";
  }
  await channel.close();
  return "plain";
}
