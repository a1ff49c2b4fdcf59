import { BSON, type Db, MongoClient } from "mongodb";
import { needs, toolPath } from "../needs/mod.ts";
import { ServerProcess } from "./server_process.ts";

/** A MongoDB server or replica set, with a client for the database `shop`. */
export class TestMongo {
  readonly database: Db;

  private constructor(readonly servers: readonly ServerProcess[], readonly url: string) {
    this.database = new MongoClient(url).db();
  }

  static async start(flags: readonly string[] = []): Promise<TestMongo> {
    const server = await startServer(flags);
    return new TestMongo([server], `mongodb://${server.address}/shop`);
  }

  static async startReplicaSet(): Promise<TestMongo> {
    const flags = ["--replSet=set", "--oplogSize=200", "--setParameter=enableTestCommands=1"];
    const servers = await Promise.all([1, 2, 3].map(() => startServer(flags)));
    const hosts = servers.map(({ address }) => address);
    await using first = new MongoClient(`mongodb://${hosts[0]}/?directConnection=true`);
    const members = hosts.map((host, _id) => ({ _id, host }));
    await first.db("admin").command({ replSetInitiate: { _id: "set", members } });
    return new TestMongo(servers, `mongodb://${hosts}/shop?replicaSet=set`);
  }

  /** Returns the documents without `_id` as extended JSON; with `hasTypes`, also numbers name their type. */
  async read(collection: string, hasTypes = false): Promise<string[]> {
    const options = { projection: { _id: 0 }, promoteValues: false };
    const documents = await this.database.collection(collection).find({}, options).toArray();
    return documents.map((it) => BSON.EJSON.stringify(it, { relaxed: !hasTypes }));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.database.client.close();
    for (const server of this.servers) await server[Symbol.asyncDispose]();
  }
}

async function startServer(flags: readonly string[]): Promise<ServerProcess> {
  await needs("mongodb");
  return await ServerProcess.start((port, folder) => [
    toolPath("mongodb", "bin", "mongod"),
    "--bind_ip=127.0.0.1",
    `--port=${port}`,
    `--dbpath=${folder}`,
    "--nounixsocket",
    "--wiredTigerCacheSizeGB=0.5",
    ...flags,
  ]);
}
