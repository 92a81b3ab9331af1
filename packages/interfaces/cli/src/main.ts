import { setMaxListeners } from "node:events";
import { enableCompileCache } from "node:module";
import { homedir } from "node:os";
import { join } from "node:path";
import { limits } from "./limits.ts";

// The default folder of this cache is in /tmp, where another user could plant code.
try {
  enableCompileCache(join(process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "trunkline"));
} catch {
  // A user without a home folder works without the cache.
}

// One signal may end many requests at once, for example one for each host of a cluster.
setMaxListeners(limits.listenersOfSignal);

// The reader of the output may close the pipe early, like `head`. Commands in progress, such as a move, continue.
for (const stream of [process.stdout, process.stderr])
  stream.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") throw error;
  });

const args = process.argv.slice(2);
if (args[0] === "__complete") {
  // A shell waits for the answer at each Tab, so this loads no commands.
  const { answerShell } = await import("./completion/answer-shell.ts");
  const answer = await answerShell(args.slice(1)).catch(() => "");
  // A pending address lookup cannot be aborted and would keep the process alive.
  process.stdout.write(answer, () => process.exit());
} else {
  const { runProgram, surviveReadingDefects } = await import("./run-program.ts");
  surviveReadingDefects();
  process.exitCode = await runProgram(args);
}
