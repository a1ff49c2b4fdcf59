import type { Audience } from "../buffer/mod.ts";
import type { NoteChange } from "../../cluster/storage/mod.ts";
import { decodeJson, encodeJson, NOTE_KEYS } from "./notes.ts";

type AudienceNote = {
  readonly pipelines: readonly string[];
  readonly stage?: string;
  readonly isUncounted?: true;
  readonly place?: string;
};

/** Numbers the sets of pipelines that records enter, and defines them in the store. */
export class Audiences {
  readonly #byId = new Map<number, Audience>();
  readonly #byKey = new Map<string, Audience>();
  readonly #unstored = new Set<Audience>();
  #lastId = 0;

  find(id: number): Audience | undefined {
    return this.#byId.get(id);
  }

  /** Creates the audience if it is new; its definition must go with the next write. */
  get(
    pipelineIds: readonly string[],
    stageId?: string,
    isUncounted?: true,
    place?: string,
  ): Audience {
    const key = JSON.stringify([pipelineIds, stageId, isUncounted, place]);
    let audience = this.#byKey.get(key);
    if (audience === undefined) {
      audience = { id: ++this.#lastId, pipelineIds, stageId, isUncounted, place };
      this.#add(key, audience);
      this.#unstored.add(audience);
    }
    return audience;
  }

  restore(id: number, value: Uint8Array): void {
    const { pipelines, stage, isUncounted, place } = decodeJson<AudienceNote>(value);
    const audience = { id, pipelineIds: pipelines, stageId: stage, isUncounted, place };
    this.#add(JSON.stringify([pipelines, stage, isUncounted, place]), audience);
    this.#lastId = Math.max(this.#lastId, id);
  }

  /** Deletes the audiences that no record has. */
  removeUnused(used: ReadonlySet<number>): NoteChange[] {
    return this.#remove(({ id }) => !used.has(id));
  }

  /** Deletes the audiences that name one of these pipelines, which must have no records. */
  removeOf(pipelineIds: ReadonlySet<string>): NoteChange[] {
    return this.#remove((audience) => audience.pipelineIds.some((id) => pipelineIds.has(id)));
  }

  #remove(isUnused: (audience: Audience) => boolean): NoteChange[] {
    const notes: NoteChange[] = [];
    for (const [key, audience] of this.#byKey) {
      if (!isUnused(audience)) continue;
      this.#byKey.delete(key);
      this.#byId.delete(audience.id);
      this.#unstored.delete(audience);
      notes.push({ key: NOTE_KEYS.audience(audience.id), value: undefined });
    }
    return notes;
  }

  /** Definitions for the next write. Call `markStored` once it has succeeded. */
  unstoredDefinitions(): { readonly notes: NoteChange[]; markStored(): void } {
    const audiences = [...this.#unstored];
    return {
      notes: audiences.map((
        { id, pipelineIds: pipelines, stageId: stage, isUncounted, place },
      ) => ({
        key: NOTE_KEYS.audience(id),
        value: encodeJson({ pipelines, stage, isUncounted, place }),
      })),
      markStored: () => audiences.forEach((audience) => this.#unstored.delete(audience)),
    };
  }

  #add(key: string, audience: Audience): void {
    this.#byKey.set(key, audience);
    this.#byId.set(audience.id, audience);
  }
}
