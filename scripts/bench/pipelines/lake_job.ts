/** JSON lines to Parquet in MinIO, and back. */
import { join } from "@std/path";
import { AWS_TEST_ENV } from "../../../tests/support/s3/mock.ts";
import { MINIO, startMinio } from "../../../tests/support/s3/tools.ts";
import { isInstalled, MissingTool } from "../support/tools.ts";
import { countLines } from "./file_job.ts";
import type { Program } from "../../program.ts";
import { eachVersion } from "../support/versions.ts";
import {
  expectCount,
  ifBento,
  type Job,
  orderOf,
  type Run,
  runBento,
  runNode,
  writeLines,
} from "./job.ts";

const BENTO_SCHEMA = Object.entries(orderOf(1)).map(([name, value]) => {
  return { name, type: name === "id" ? "INT64" : typeof value === "number" ? "DOUBLE" : "UTF8" };
});

async function prepareLake(dir: string, count: number) {
  const program = [MINIO, "minio"].find(isInstalled);
  if (program === undefined) {
    throw new MissingTool("minio is not installed; conda-forge has minio-server");
  }
  const input = join(dir, "in.jsonl");
  await writeLines(input, count, (id) => JSON.stringify(orderOf(id)));
  const minio = await startMinio(dir, program);
  const s3 = { bucket: "lake", endpoint: minio.endpoint };
  const { AWS_ACCESS_KEY_ID: id, AWS_SECRET_ACCESS_KEY: secret } = AWS_TEST_ENV;
  return {
    ...{ minio, input, s3 },
    bentoS3: {
      ...s3,
      region: "us-east-1",
      force_path_style_urls: true,
      credentials: { id, secret },
    },
    // A node does not know that its input has ended, so the objects are short.
    upload: (prefix: string, program?: Program) =>
      runNode(
        dir,
        {
          source: { file: input },
          sink: { s3: { ...s3, prefix, format: "parquet", every: "500ms" } },
        },
        count,
        program,
      ),
  };
}

export const toLakeJob: Job = {
  name: "to_lake",
  title: "JSON lines to Parquet in S3",
  records: 1_000_000,
  async prepare(dir, count) {
    const { minio, input, bentoS3, upload } = await prepareLake(dir, count);
    const processors = [{ parquet_encode: { schema: BENTO_SCHEMA, default_compression: "zstd" } }];
    const bento = {
      input: {
        broker: {
          inputs: [{ file: { paths: [input], scanner: { lines: {} } } }],
          batching: { count: 1_000, period: "100ms" },
        },
      },
      output: {
        aws_s3: {
          ...{ ...bentoS3, path: "bento/${!uuid_v4()}.parquet", max_in_flight: 256 },
          batching: { count: 100_000, period: "500ms", processors },
        },
      },
    };
    const runs = new Map([
      ...eachVersion((program) => () => upload("ours/", program)),
      ...ifBento(() => runBento(dir, bento)),
    ]);
    return { runs, [Symbol.asyncDispose]: minio[Symbol.asyncDispose] };
  },
};

export const fromLakeJob: Job = {
  name: "from_lake",
  title: "Parquet in S3 to JSON lines",
  records: 1_000_000,
  async prepare(dir, count) {
    const { minio, s3, bentoS3, upload } = await prepareLake(dir, count);
    await upload("in/").catch(async (error) => {
      await minio[Symbol.asyncDispose]();
      throw error;
    });
    const output = join(dir, "out.jsonl");
    const checked = (name: string, start: () => Promise<Run>) => async () => {
      const run = await start();
      expectCount(name, await countLines(output), count);
      await Deno.remove(output);
      return run;
    };
    const spec = { source: { s3: { ...s3, prefix: "in/" } }, sink: { file: output } };
    const bento = {
      input: { aws_s3: { ...bentoS3, prefix: "in/", scanner: { to_the_end: {} } } },
      pipeline: { processors: [{ parquet_decode: {} }, { archive: { format: "lines" } }] },
      output: { file: { path: output, codec: "lines" } },
    };
    const runs = new Map([
      ...eachVersion((program) => checked("conveyor", () => runNode(dir, spec, count, program))),
      ...ifBento(checked("bento", () => runBento(dir, bento))),
    ]);
    return { runs, [Symbol.asyncDispose]: minio[Symbol.asyncDispose] };
  },
};
