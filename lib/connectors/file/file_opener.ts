import { isSameState, OpenFile, readState } from "../../steps/files/open_file.ts";
import type { StepContext } from "../../steps/step.ts";
import type { FilePosition, HeadPosition } from "./file_position.ts";
import { FileReading, type ReadingOptions } from "./file_reading.ts";
import type { SuccessionOptions } from "./file_succession.ts";
import { isUnreadable, type RotatedFiles } from "./rotated_files.ts";
import type { Sibling } from "./rotation.ts";

/** Opens the files of a path, and finds those that have the content before a position. */
export class FileOpener {
  #hasOpened = false;

  constructor(
    private readonly options: ReadingOptions & SuccessionOptions,
    private readonly context: StepContext,
    private readonly rotated: RotatedFiles,
  ) {}

  /** Whether any file has given a reading. */
  get hasOpened(): boolean {
    return this.#hasOpened;
  }

  /** Closes the file unless a reading results. */
  async tryFile(
    path: string,
    read: (file: OpenFile) => Promise<FileReading | undefined>,
  ): Promise<FileReading | undefined> {
    const file = await OpenFile.open(await this.context.files.resolve(path));
    let reading: FileReading | undefined;
    try {
      reading = file && await read(file);
    } finally {
      if (reading === undefined) file?.release();
    }
    this.#hasOpened ||= reading !== undefined;
    return reading;
  }

  async resumeIn(
    { path }: Sibling,
    position: FilePosition | HeadPosition,
  ): Promise<FileReading | undefined> {
    try {
      return await this.tryFile(path, (it) => FileReading.resume(this.options, it, position));
    } catch (error) {
      // A file that cannot be read is not the one that was.
      if (isUnreadable(error)) return undefined;
      throw error;
    }
  }

  /** The copy that was made before the log was truncated, although it has the lines up to `position`. */
  async findCopy(reading: FileReading, position: FilePosition): Promise<Sibling | undefined> {
    const { follow, name } = this.options;
    if (!follow || position.mark.offset === 0 || isSameState(position.file, reading.state)) return;
    const path = await this.context.files.resolve(name);
    const { inode } = reading.file;
    if ((await readState(path))?.inode !== inode) return;
    return await this.rotated.findCopy({ path, inode }, position, async (sibling) => {
      const copy = await this.resumeIn(sibling, position);
      copy?.file.release();
      return copy !== undefined;
    });
  }

  /** Whether a copy has replaced the file, or only the path of the source has changed. */
  async isStillThere(path: string, position: FilePosition | HeadPosition): Promise<boolean> {
    const { name, unread } = this.options;
    if (await unread.isElsewhere(name)) return true;
    const copy = await this.tryFile(path, (it) => FileReading.resume(this.options, it, position));
    copy?.file.release();
    return copy !== undefined && !unread.isCutAt(copy.state.size);
  }
}
