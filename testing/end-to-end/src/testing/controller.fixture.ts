/** `trunkline serve` on the hosts of its parent process. Arguments: configuration, state folder. */
import { distantWorld } from "./distant-world.fixture.ts";
import { serve } from "../../../../packages/interfaces/cli/src/serve/serve.ts";

// The parent process contains the simulated hosts.
process.once("disconnect", () => process.exit());
const [, , config = "", state = ""] = process.argv;
await serve({ config, state }, distantWorld);
process.disconnect?.();
