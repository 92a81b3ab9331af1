/** Facts for the tests of other packages. */
export { disk, facts, nic, vm } from "./checks/facts.fixture.ts";
