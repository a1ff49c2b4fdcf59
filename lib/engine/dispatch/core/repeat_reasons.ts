/** The cases in which a sink does not get each record once and in order, although no node has crashed. */

/** Why a sink may have written a call whose records it gets again. */
export type Doubt = "suspended" | "cancelled" | "timeout" | "unanswered" | "stopped";

export type RepeatReason = "repeated" | "overtaken" | "rerouted" | "reshaped" | "rekeyed" | Doubt;

/** The warning for `count` records. That of a doubt has no number, since each attempt counts them again. */
export function describeRepeat(reason: RepeatReason, count: number): string {
  const records = (singular: string, plural: string): string =>
    count === 1 ? `1 record ${singular}` : `${count} records ${plural}`;
  switch (reason) {
    case "repeated":
      return `${records("was", "were")} sent a second time to keep the order: ` +
        "the service had accepted records behind one that was retried; " +
        "with ordering: none, each is sent once";
    case "overtaken":
      return `${records("was", "were")} delivered out of order: ` +
        "the sink failed on them, and took a later record that was sent to test for an outage";
    case "rerouted":
      return `${records("arrives", "arrive")} after later ones: ` +
        "an edit has changed the way of waiting records to this sink";
    case "reshaped":
      return `${records("can", "can")} arrive a second time: ` +
        "an edit or a service has changed parts that the sink had written";
    case "rekeyed":
      return `${records("can", "can")} arrive a second time, with another idempotency key: ` +
        "a request with an unknown outcome could not be repeated after a stop or an edit";
    case "suspended":
      return "this node was suspended during a call for longer than records.owner_timeout_secs; " +
        "if another node has taken over, the batch can have arrived a second time, after newer records";
    case "cancelled":
      return "a batch can arrive a second time: its call was cancelled, since a partition has moved " +
        "or the node had no contact with a majority";
    case "timeout":
      return "a batch can arrive a second time: the service has not answered its call in time";
    case "unanswered":
      return "a batch can arrive a second time: the target has not confirmed a write that it may have stored";
    case "stopped":
      return "a batch can arrive a second time: a stop cancelled its call before the target had answered";
  }
}
