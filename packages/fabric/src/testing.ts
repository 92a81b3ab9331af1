/** Fabrics and helpers for the tests of other packages. */
export { buildFabric } from "./fabric.fixture.ts";
