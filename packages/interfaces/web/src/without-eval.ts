/**
 * Must be the first import: zod tests for `eval` when schemas are created, and the content security policy forbids it.
 */
import { config } from "zod";

config({ jitless: true });
