/** What we use of these packages, which have no types. */
declare module "saxen" {
  export class Parser {
    on(
      event: "openTag",
      handle: (name: string, attributes: () => Record<string, string> | false) => void,
    ): void;
    on(event: "closeTag" | "text" | "cdata", handle: (text: string) => void): void;
    on(event: "error" | "warn", handle: (error: Error) => void): void;
    write(xml: string): void;
    end(): void;
  }
}

declare module "yauzl" {
  export type Entry = {
    readonly fileNameRaw: Uint8Array;
    readonly generalPurposeBitFlag: number;
    readonly externalFileAttributes: number;
    readonly extraFields: readonly unknown[];
    readonly crc32: number;
    readonly compressionMethod: number;
    readonly compressedSize: number;
    readonly uncompressedSize: number;
    isEncrypted(): boolean;
  };
  export type ZipFile = {
    readonly entryCount: number;
    eachEntry(): AsyncIterable<Entry>;
    readLocalFileHeaderPromise(
      entry: Entry,
      options: { minimal: true },
    ): Promise<{ fileDataStart: number }>;
  };
  class RandomAccessReader {
    read(
      target: Uint8Array,
      offset: number,
      length: number,
      position: number,
      done: (error: unknown, count?: number) => void,
    ): void;
  }
  const yauzl: {
    RandomAccessReader: typeof RandomAccessReader;
    getFileNameLowLevel(
      flags: number,
      name: Uint8Array,
      extraFields: readonly unknown[],
      isStrict: boolean,
    ): string;
    fromRandomAccessReaderPromise(
      reader: RandomAccessReader,
      size: number,
      options: { autoClose: boolean; decodeStrings: boolean },
    ): Promise<ZipFile>;
  };
  export default yauzl;
}
