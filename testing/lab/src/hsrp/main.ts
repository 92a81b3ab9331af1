/**
 * Starts the HSRP speaker: `main.ts CONFIGURATION`, in the device's network namespace. On SIGTERM it resigns and
 * removes its interfaces.
 */
import { readFileSync } from "node:fs";
import { configurationSchema } from "./configuration.ts";
import { speak } from "./speaker.ts";

const [, , file = ""] = process.argv;
const stopping = new AbortController();
process.once("SIGTERM", () => stopping.abort());
await speak(configurationSchema.parse(JSON.parse(readFileSync(file, "utf8"))), stopping.signal);
