/** Property tests use the same examples in each run, so that failures are reproducible. */
import fc from "fast-check";

fc.configureGlobal({ seed: 1 });
