/** Separate file, because it loads the configuration schema. */
import { readConfig } from "@trunkline/config";

export const configuredFolder = (config: string): string | undefined => readConfig(config).stateFolder;
