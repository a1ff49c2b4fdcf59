/** The capabilities of the steps in a mirror: a pipeline that keeps target tables equal to their source. */
import type { Shape } from "../../model/record/mod.ts";
import type { Destination, Origin } from "./cutover/ports.ts";
import type { MirrorAccess, MirrorSource, Replica } from "./mirror_ports.ts";
import type { Config } from "../options/written.ts";

type Metadata = ReadonlyMap<string, string>;

type MirrorContext = { readonly mirrors?: MirrorAccess };

/** Connects to a database, runs `task` with the connection, and disconnects. */
type With<Connected> = <T>(signal: AbortSignal, task: (it: Connected) => Promise<T>) => Promise<T>;

/** The source reads the changes of tables. Its name must end with `_changes`. */
export type Changes = {
  methods: {
    /** Gives access to the source's tables, for `reread` and `verify`. */
    readonly withMirrorSource: With<MirrorSource>;
    /** Gives access to the database that an application leaves in a cut-over. */
    readonly withOrigin: With<Origin>;
  };
  context: MirrorContext;
};

/** The transform says what it does to the rows of a table. Without this, `verify` cannot compare them. */
export type Rows<Options> = {
  traits: {
    /** Returns the fields whose values the transform leaves unchanged. Each record must give exactly one output. */
    reshape?(shape: Shape, options: Options, metadata: Metadata): Shape | undefined;
    /** Whether the result of `reshape` has every field of the output, with its type. */
    listsAllFields?(options: Options): boolean;
    /** Returns the top-level fields that the transform can add; undefined if only its records show them. */
    addedFields?(options: Options): readonly string[] | undefined;
    /** Whether the rows of the table with this metadata pass unchanged. */
    skips?(options: Options, metadata: Metadata): boolean;
    /** Whether `reshape` applies with these options; by default it does. */
    readonly hasReshape?: (config: Config) => boolean;
    /** Whether the transform only drops records, by their values alone, so that every table passes it. */
    readonly keepsTables?: (config: Config) => boolean;
    /** Returns the expression that is true for the records that the transform passes unchanged. */
    readonly passesIf?: (config: Config) => string | undefined;
    /** Whether the transform drops records by their payload, and its option `deletes` is not set. */
    readonly filtersByPayload?: (config: Config) => boolean;
  };
  context: MirrorContext;
};

/** The sink can apply changes to tables, deletes included. */
export type ReplicaSink = {
  traits: {
    readonly readOptions: (config: Config) => ReplicaOptions;
    /** Gives all spellings of a table the same name. By default the schema `public` is removed. */
    readonly normalizeTable?: ((name: string) => string) | undefined;
  };
  methods: {
    /** Gives access to the sink's tables, to compare them with the source. */
    withReplica<T>(task: (replica: Replica) => Promise<T>): Promise<T>;
  };
  context: MirrorContext;
};

export type ReplicaOptions = {
  /** The name or template of the table. */
  readonly table: string;
  /** Whether the sink applies deletes. Only the running sink knows the value of a reference. */
  readonly deletes: "yes" | "no" | "unset" | "reference";
  /** Whether the options name the columns that identify a row. */
  readonly hasKey: boolean;
  /** Whether the sink creates missing tables. */
  readonly creates: boolean;
};

/** An application can move to the sink's database in a cut-over. */
export type Cutover = { methods: { readonly withDestination: With<Destination> } };
