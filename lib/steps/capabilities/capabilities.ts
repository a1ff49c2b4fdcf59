/**
 * A capability is an optional field of a step's declaration. Its type has up to three parts:
 *
 * - `traits`: the value of that field, which shared code reads without opening the step; by default `true`.
 * - `methods`: what the created step must then have.
 * - `context`: what the step then gets in its context.
 */
import type { CallsOut } from "./calls_out.ts";
import type { Edits } from "./edits.ts";
import type { ExactlyOnceSink, ExactlyOnceSource } from "./exactly_once.ts";
import type { Files, ForgetsPartitions } from "./files.ts";
import type { Hides } from "./hides.ts";
import type { Keys } from "./keys.ts";
import type { Loads } from "./loads.ts";
import type { Changes, Cutover, ReplicaSink, Rows } from "./mirror.ts";
import type { PushSource } from "./push.ts";
import type { QueueSource } from "./queue.ts";
import type { RemoteState } from "./remote_state.ts";
import type { IdentifiesRequests } from "./requests.ts";
import type { Samples } from "./samples.ts";
import type { Target } from "./target.ts";

export type { SourceEdit } from "./edits.ts";
export type { ClusterMemory, SourcePartition } from "./exactly_once.ts";
export type { Exposure, FindExposures, HiddenNames, TableColumns } from "./hides.ts";
export type { Backlog, KeptKeys, KeyLimits, SharedKeys, TakeKey } from "./keys.ts";
export type { Offer } from "./loads.ts";
export type { ReplicaOptions } from "./mirror.ts";
export type { HttpHandler, HttpRequest, HttpResponse } from "./push.ts";
export type {
  JobOutput,
  ListedTarget,
  LoadRow,
  LoadSession,
  LoadTable,
  TableLink,
  TargetMethods,
} from "./target.ts";

export type SourceCapabilities = {
  changes: Changes;
  edits: Edits;
  exactlyOnce: ExactlyOnceSource;
  files: Files;
  forgetsPartitions: ForgetsPartitions;
  loads: Loads;
  push: PushSource;
  queue: QueueSource;
  remoteState: RemoteState;
  samples: Samples;
};

export type TransformCapabilities<Options = unknown> = {
  callsOut: CallsOut;
  files: Files;
  hides: Hides;
  keys: Keys;
  rows: Rows<Options>;
};

export type SinkCapabilities = {
  cutover: Cutover;
  exactlyOnce: ExactlyOnceSink;
  files: Files;
  identifiesRequests: IdentifiesRequests;
  replica: ReplicaSink;
  target: Target;
};

/** The fields with which a step declares the capabilities in `Table`. */
export type Traits<Table> = {
  readonly [Name in keyof Table]?: Table[Name] extends { traits: infer It } ? It : true;
};

/** The methods that the capabilities `Names` require of a source; by default those of all capabilities. */
export type SourceMethods<Names = string> = Parts<SourceCapabilities, "methods", Names>;

/** The methods that the capabilities `Names` require of a sink; by default those of all capabilities. */
export type SinkMethods<Names = string> = Parts<SinkCapabilities, "methods", Names>;

/**
 * The methods, or the context fields, of all capabilities in `Names` as one type. Each becomes the parameter of a
 * function, since inferring one parameter from a union of functions gives the intersection.
 */
export type Parts<Table, Part extends "methods" | "context", Names> = {
  [Name in keyof Table]: (part: Name extends Names ? PartOf<Table[Name], Part> : unknown) => void;
}[keyof Table] extends (all: infer All) => void ? All
  : never;

type PartOf<Capability, Part> = Part extends keyof Capability ? Capability[Part] : unknown;
