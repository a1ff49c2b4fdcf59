/** What we use of this package, which has no types. */
declare module "seek-bzip" {
  type Output = { writeByte(byte: number): void };
  const bzip2: { decode(bytes: Uint8Array, output: Output, isMultistream: boolean): void };
  export default bzip2;
}
