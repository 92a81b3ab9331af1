export { simulatorLogin, startProxmoxProcess, startSimulator, whyNoSimulator } from "./managers/testing/servers.ts";
export type { ManagerServer } from "./managers/testing/servers.ts";
