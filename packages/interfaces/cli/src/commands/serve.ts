import type { Command } from "commander";
import { detach, stop } from "../serve/detach.ts";
import { serve } from "../serve/serve.ts";
import type { ServeOptions } from "../serve/serve.ts";
import { reportFailure } from "../serve/service-output.ts";

export function addServeCommand(program: Command): void {
  program
    .command("serve")
    .description("run the controller with its web pages and API")
    .option("--config <file>", "configuration file (trunkline help configuration)")
    .option("--host <address>", "address to listen on; any address except loopback needs TLS (default: 127.0.0.1)")
    .option("--port <n>", "port to listen on (default: 8440; 0 chooses a free port)")
    .option("--simulated", "simulate a cluster; needs neither hosts nor root")
    .option("--seed <n>", "seed of the simulated cluster")
    .option("--detach", "start the controller in the background, and return when it is ready")
    .option("--stop", "stop the running controller")
    .action(async (_: unknown, command: Command) => {
      const options = command.optsWithGlobals<ServeOptions>();
      if (options.stop === true) await stop(options);
      else if (options.detach === true) await detach(options);
      else {
        try {
          await serve(options);
        } catch (error) {
          process.exitCode = reportFailure(error, options.json === true);
        }
      }
    });
}
