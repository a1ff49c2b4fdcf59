/** Inputs and effects of `OwnerCore`. */
import type { Millis, NodeId, Revision } from "../../../base/mod.ts";
import type { Span } from "./ranges.ts";

/** Numbered entries that need a second disk: the records of a partition, or the dead letters of the node. */
export type LogId = string;

/** Each lane has its own requests: a holder without room for records can still take dead letters. */
export type Lane = "records" | "letters";

/** The dead letters on disk, numbered by their positions. Those whose replay is not finished are among them. */
export const LETTERS: LogId = "letters";
/** Dead letters until their first copy. They do not wait while the others are compared. */
export const NEW_LETTERS: LogId = "new-letters";

/** A node in one of its runs: `since` changes when it starts or returns. */
export type Holder = { readonly nodeId: NodeId; readonly since: Revision };

export type Peer = Holder & { readonly isAway: boolean };

export type LogEpoch = { readonly log: LogId; readonly epoch: Revision };

export type Portion = LogEpoch & { readonly spans: readonly Span[] };

/** A request needs `count` more holders, other than those that have its entries already. */
export type Demand = { readonly count: number; readonly keptBy: readonly NodeId[] };

/** What the replicated state and the disk of this node say about a partition. */
export type View = LogEpoch & {
  /** This node is the owner, one of the earlier nodes, or neither. */
  readonly standing: "owner" | "earlier" | "none";
  /** `closed`: earlier nodes are left, but the owner need not wait for them. */
  readonly gap: "open" | "closed" | "none";
  readonly copies: "off" | "started" | "marked";
  readonly wantsCopies: boolean;
  /** Without two voters, no partition gets a mark. */
  readonly hasTwoVoters: boolean;
  readonly excused: readonly NodeId[];
  /** The highest number on disk; 0 without records. */
  readonly last: bigint;
  /** Whether it has records to hand over. Those of an owner have no numbers, and move to the internal source. */
  readonly hasRecords: boolean;
  /** Whether an owner has copies from an earlier epoch. */
  readonly hasCopies: boolean;
};

export const TASKS = [
  /** Hand records over to their owner. */
  "send_records",
  /** Hand copies and keys over to the owner. */
  "send_copies",
  /** Make copies records of this node. */
  "take_copies",
  /** These propose the command or change of that name. */
  ...["settle", "start", "mark", "excuse", "end"] as const,
] as const;

export type Task = typeof TASKS[number];

export type ReplicationInput =
  | {
    readonly type: "peers";
    /** The other voters. */
    readonly peers: readonly Peer[];
    /** How many of them must have a copy of each entry. */
    readonly copyCount: number;
  }
  /** How long each node has not answered the leader; without those that do. */
  | { readonly type: "silences"; readonly silences: ReadonlyMap<NodeId, Millis> }
  /** Entries are on disk. `keptBy` has handed them over, and keeps its copy. */
  | {
    readonly type: "stored";
    readonly lane: Lane;
    readonly log: LogId;
    readonly span: Span;
    readonly keptBy?: Holder | undefined;
  }
  /** No entry up to this number needs a copy any more. */
  | { readonly type: "passed"; readonly lane: Lane; readonly log: LogId; readonly upTo: bigint }
  /**
   * Ends a `send`. `holders` have stored the spans of `done`; without any, they have no entries. If it has
   * failed, the rest is sent after a pause.
   */
  | {
    readonly type: "sent";
    readonly lane: Lane;
    readonly holders: readonly NodeId[];
    readonly done: readonly Portion[];
    readonly hasFailed: boolean;
  }
  /** Ends a `compare`. The node has copies of all entries in the spans of `found`. */
  | {
    readonly type: "compared";
    readonly lane: Lane;
    readonly nodeId: NodeId;
    readonly found: readonly Portion[];
  }
  | { readonly type: "tick" };

export type LetterInput =
  /** No copy of a dead letter counts until it is found again. `last` is 0 without dead letters. */
  | { readonly type: "letters_changed"; readonly last: bigint; readonly wantsCopies: boolean }
  | { readonly type: "letters_removed" }
  /** Ends a `tidy`. `notified`: the node knows whether it is the holder, but nothing could be deleted yet. */
  | {
    readonly type: "tidied";
    readonly nodeId: NodeId;
    readonly result: "clean" | "notified" | "failed";
  };

export type OwnerInput =
  | ReplicationInput
  | LetterInput
  | { readonly type: "observed"; readonly views: readonly View[] }
  /** This node proposes to end these epochs. */
  | { readonly type: "fenced"; readonly partitions: readonly LogEpoch[] }
  /** The proposal has ended. Their next views decide. */
  | { readonly type: "unfenced"; readonly partitions: readonly LogEpoch[] }
  /** Ends a `run`, after new views of its partitions. The owner has all copies of those in `finished`. */
  | { readonly type: "done"; readonly task: Task; readonly finished: readonly LogEpoch[] };

export type ReplicationEffect =
  /** Copy the entries in these spans, lowest first, as many as fit into a request. */
  | Demand & { readonly type: "send"; readonly lane: Lane; readonly portions: readonly Portion[] }
  /** Ask the node which copies it has. */
  | {
    readonly type: "compare";
    readonly lane: Lane;
    readonly nodeId: NodeId;
    readonly logs: readonly LogEpoch[];
  }
  /** The copies that the node has just listed in these spans are on a third disk. */
  | { readonly type: "drop"; readonly nodeId: NodeId; readonly portions: readonly Portion[] }
  /** All entries up to this number have a copy. */
  | { readonly type: "copied"; readonly log: LogId; readonly upTo: bigint };

export type OwnerEffect =
  | ReplicationEffect
  /** Accept and deliver records in this epoch. While it `mayLack` some, deliver none after a missing number. */
  | LogEpoch & {
    readonly type: "own";
    readonly isNew: boolean;
    readonly mayLack: boolean;
    readonly isRenumbering: boolean;
  }
  /** Neither accept nor deliver its records. */
  | { readonly type: "disown"; readonly log: LogId }
  /** The copies of its epoch have ended, so pushes that wait for one are repeated. */
  | { readonly type: "closed"; readonly log: LogId }
  | {
    readonly type: "run";
    readonly task: Task;
    readonly partitions: readonly LogEpoch[];
    /** Runs in a row that have left work. */
    readonly failures: number;
  }
  /** Tell the node whether it holds the dead letters, and delete the copies that it does not need. */
  | { readonly type: "tidy"; readonly nodeId: NodeId; readonly isHolder: boolean };
