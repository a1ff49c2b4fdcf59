import { join } from "../../base/paths/mod.ts";
import { FILE_NAMES } from "./data_dir.ts";

/** The runs of a node in a row that have not ended with a stop. */
export interface CrashCounter {
  read(): number;
  write(count: number): void;
}

/** A worker keeps the file when it gets a new id. The count only delays work, so errors are ignored. */
export function openCrashCounter(dataDir: string): CrashCounter {
  const file = join(dataDir, FILE_NAMES.crashes);
  return {
    read(): number {
      try {
        const text = Deno.readTextFileSync(file);
        return /^\d{1,9}\n$/.test(text) ? Number(text) : 0;
      } catch {
        return 0;
      }
    },
    write(count: number): void {
      try {
        if (count === 0) Deno.removeSync(file);
        else Deno.writeTextFileSync(file, `${count}\n`, { mode: 0o600 });
      } catch {
        // The stores report a full or failing disk.
      }
    },
  };
}
