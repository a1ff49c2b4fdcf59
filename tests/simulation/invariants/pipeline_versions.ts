import type { Command } from "../../../lib/cluster/state/mod.ts";
import { identify } from "../commands.ts";
import type { Invariant, SimulationView } from "../invariant.ts";
import type { CommittedEntry } from "../ledger.ts";

/**
 * Versions of a pipeline start at 1 and increase by one. A change with an outdated expected version
 * has no effect, and a client gets the version that its change created.
 */
export class PipelineVersions implements Invariant {
  readonly name = "pipeline versions increase by one";
  readonly #versions = new Map<string, number>();
  /** The version that each command created. */
  readonly #created = new Map<string, number>();

  constructor(readonly world: SimulationView) {}

  onStart(): void {
    for (const { spec, version } of this.world.ledger.reference.pipelines.values()) {
      this.#versions.set(spec.id, version);
    }
  }

  onCommit({ entry, command }: CommittedEntry): void {
    const id = command === undefined ? undefined : pipelineOf(command);
    if (command === undefined || id === undefined) return;
    const pipeline = this.world.ledger.reference.pipelines.get(id);
    const before = this.#versions.get(id);
    const after = pipeline?.version;
    if (pipeline?.modifiedRevision === entry.index) {
      this.#created.set(identify(command), after ?? 0);
    }
    if (after === undefined) this.#versions.delete(id);
    else this.#versions.set(id, after);
    if (after === before) return;
    this.world.coverage.count("pipelines changed");
    if (after !== undefined && after !== (before ?? 0) + 1) {
      this.world.fail(
        this.name,
        `version of ${id} changes from ${before} to ${after} at ${entry.index}`,
      );
    }
    const expected = "expectedVersion" in command ? command.expectedVersion : 0n;
    if (expected === 0n || expected === BigInt(before ?? 0)) return;
    this.world.fail(this.name, `${identify(command)} changes version ${before}`);
  }

  /** A client got `version` as the result of `command`. */
  onReported(command: Command, version: number): void {
    const created = this.#created.get(identify(command));
    if (created === version) return;
    this.world.fail(
      this.name,
      `${identify(command)} created version ${created}, but the client got ${version}`,
    );
  }
}

function pipelineOf(command: Command): string | undefined {
  switch (command.type) {
    case "create_pipeline":
    case "update_pipeline":
      return command.spec.id;
    case "delete_pipeline":
    case "set_pipeline_enabled":
      return command.pipelineId;
    default:
      return undefined;
  }
}
