import type { Command } from "commander";
import type { ServeOptions } from "../serve/serve.ts";

export function addDemoCommand(program: Command): void {
  program
    .command("demo")
    .argument("[story...]", "print these stories and end: vlan, uplink, trombone, night, failure")
    .option("--port <n>", "port of the web pages (default: a free one)")
    .description("run a simulated cluster with five short stories; needs only Node")
    .action(async (names: readonly string[], _: unknown, command: Command) => {
      const { printStories, serveDemo } = await import("./run-demo.ts");
      const options = command.optsWithGlobals<ServeOptions>();
      await (names.length === 0 ? serveDemo(options) : printStories(names, options));
    });
}
