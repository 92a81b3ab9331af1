export { simulatorLogin, startProxmoxProcess, startSimulator, whyNoSimulator } from "./managers/testing/servers.ts";
export type { ManagerServer, ProxmoxProcess } from "./managers/testing/servers.ts";
