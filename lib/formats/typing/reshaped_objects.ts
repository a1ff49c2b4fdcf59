/** Changes the fields of JSON records before a `Typing` sees them, in both passes. */
import { RecordError, type Shape } from "../../model/record/mod.ts";
import { FileError } from "../file_text.ts";
import type { Typing } from "./typing.ts";

/** Gets the shape of a file that has one. Throws FileError, and `convert` also throws RecordError. */
export type Reshaping = (shape: Shape | undefined) => {
  readonly shape: Shape | undefined;
  /** Undefined if records stay as they are. */
  readonly convert: ((json: string) => string) | undefined;
};

export type Pass = "first" | "second";

/** The first pass refuses a file for a conflict of names. In the second, a conflict costs only its record. */
export function reshapeObjects(typing: Typing, reshape: Reshaping, pass: Pass): Typing {
  return {
    ...typing,
    objects(stated) {
      const { shape, convert: first } = reshape(stated);
      const objects = typing.objects(shape);
      if (first === undefined) return objects;
      const { label, convert: second = (json) => json } = objects;
      const convert = (json: string): string | undefined => {
        try {
          return second(first(json));
        } catch (error) {
          const isOfRecord = pass === "second" && error instanceof FileError;
          throw isOfRecord ? new RecordError(error.data) : error;
        }
      };
      return { label, convert };
    },
  };
}
