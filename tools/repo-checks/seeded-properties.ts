/** Property tests use the same examples in each run. `./test long properties` draws other seeds, and prints them. */
import * as fc from "fast-check";

fc.configureGlobal({ seed: Number(process.env["TRUNKLINE_SEED"] ?? 1) });
