/** Programs that print one stack trace, which their argument chooses. */
import { toolPath } from "../../support/needs/mod.ts";

const JAVA = String.raw`
public class Shop {
  static class Declined extends RuntimeException {
    Declined(String message, Throwable cause) { super(message, cause); }
  }
  static int recurse(int n) { return recurse(n + 1) + 1; }
  static RuntimeException chain() {
    var error = new Declined("order 7\nwas declined\n\n{\"code\": 51}", new java.io.IOException("no\nanswer"));
    error.addSuppressed(new IllegalStateException("cannot\nclose"));
    return error;
  }
  public static void main(String[] args) {
    System.setProperty("java.util.logging.SimpleFormatter.format", "%1$tF %1$tT %4$s %5$s%6$s");
    switch (args[0]) {
      case "logged" -> java.util.logging.Logger.getGlobal().log(java.util.logging.Level.SEVERE, "no payment", chain());
      case "printed" -> chain().printStackTrace();
      case "uncaught" -> throw chain();
      case "overflow" -> recurse(0);
    }
  }
}`;

const PYTHON = String.raw`
import concurrent.futures, faulthandler, logging, os, sys, threading
logging.basicConfig(format="%(asctime)s %(levelname)s %(message)s")
def uncaught():
    try:
        {}["é"]
    except KeyError as error:
        try:
            raise ValueError("order 7\nwas declined") from error
        finally:
            1 / 0
def logged():
    try:
        uncaught()
    except Exception:
        logging.exception("no payment", stack_info=True)
def group():
    raise ExceptionGroup("tasks", [ValueError(1), ExceptionGroup("inner", [KeyError()])])
def thread():
    threading.Thread(target=uncaught).start()
def pool():
    with concurrent.futures.ProcessPoolExecutor(1) as executor:
        executor.submit(uncaught).result()
def syntax():
    exec("x = (1,")
def overflow():
    overflow()
def fatal():
    faulthandler.enable()
    os.abort()
if __name__ == "__main__":
    globals()[sys.argv[1]]()
`;

const GO = String.raw`package main
import ("log"; "os"; "runtime/debug"; "syscall"; "time")
type order struct{ id int }
func recurse(n int) int { return recurse(n+1) + 1 }
func main() {
	switch os.Args[1] {
	case "logged":
		defer func() { log.Printf("panic serving: %v\n%s", recover(), debug.Stack()) }()
		panic("declined")
	case "nil":
		go func(it *order) { println(it.id) }(nil)
		time.Sleep(time.Minute)
	case "twice":
		defer func() { panic("cannot close") }()
		panic("order 7\nwas declined")
	case "deadlock":
		go func() { select {} }()
		select {}
	case "overflow":
		debug.SetMaxStack(1 << 20)
		recurse(0)
	case "signal":
		syscall.Kill(os.Getpid(), syscall.SIGQUIT)
		time.Sleep(time.Minute)
	}
}`;

const NODE = String.raw`
const chain = () => Object.assign(new Error("order 7\nwas declined", { cause: new TypeError("no answer") }), { code: 51 });
({
  logged: () => console.error(new Date().toISOString(), "no payment:", chain()),
  uncaught: () => { throw chain(); },
  rejected: () => Promise.any([Promise.reject(chain())]),
  string: () => { throw "declined"; },
  assertion: () => require("assert").deepStrictEqual({ a: 1 }, { a: 2 }),
  module: () => require("./missing"),
  json: () => JSON.parse('{"a": 1,}'),
  event: () => require("fs").createReadStream("missing"),
})[process.argv[2]]();`;

const DOTNET = String.raw`
using System; using System.Threading.Tasks;
static async Task Pay() {
  try { await Task.Run(() => int.Parse("x")); }
  catch (Exception error) { throw new InvalidOperationException("order 7\nwas declined", error); }
}
static int Recurse(int n) => Recurse(n + 1) + 1;
if (args[0] == "overflow") Recurse(0);
if (args[0] == "uncaught") await Pay();
if (args[0] == "aggregate") Task.WaitAll(Pay(), Pay(), Pay());
try { await Pay(); } catch (Exception error) { Console.WriteLine($"[10:00:00 ERR] no payment\n{error}"); }`;

const DOTNET_PROJECT = `<Project Sdk="Microsoft.NET.Sdk"><PropertyGroup>
<OutputType>Exe</OutputType><TargetFramework>net10.0</TargetFramework><UseAppHost>false</UseAppHost>
</PropertyGroup></Project>`;

const dotnet = "DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 " +
  `DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=1 HOME="$PWD" "${
    toolPath("dotnet", "lib/dotnet/dotnet")
  }"`;

export const PROGRAMS = [
  {
    name: "Java",
    needs: ["java"],
    files: { "Shop.java": JAVA },
    build: "javac Shop.java",
    command: "java Shop",
    cases: ["logged", "printed", "uncaught", "overflow"],
  },
  {
    name: "Python",
    needs: [],
    files: { "shop.py": PYTHON },
    build: "true",
    command: "python3 shop.py",
    cases: ["logged", "uncaught", "group", "thread", "pool", "syntax", "overflow", "fatal"],
  },
  {
    name: "Go",
    needs: ["go"],
    files: { "shop.go": GO },
    build: "go build shop.go",
    command: "./shop",
    cases: ["logged", "nil", "twice", "deadlock", "overflow", "signal"],
  },
  {
    name: "Node.js",
    needs: [],
    files: { "shop.cjs": NODE },
    build: "true",
    command: "node shop.cjs",
    cases: ["logged", "uncaught", "rejected", "string", "assertion", "module", "json", "event"],
  },
  {
    name: ".NET",
    needs: ["dotnet"],
    files: { "Shop.cs": DOTNET, "Shop.csproj": DOTNET_PROJECT },
    build: `${dotnet} build --source . --disable-build-servers -o bin`,
    command: `${dotnet} bin/Shop.dll`,
    cases: ["logged", "uncaught", "aggregate", "overflow"],
  },
] as const;
